#include "server/backup/writing/snapshot_parts.hpp"

#include <filesystem>
#include <fstream>
#include <future>

#include "base/files/file.hpp"
#include "core/storage/space_reserve.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"
#include "server/backup/format/log_cutter.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

std::string snapshot_copy_of(const ClusterConfig& config) {
  return config.nodes.front().database + ".backup-snapshot";
}

// The database grows while the copy is uploaded, so there must be room to spare.
bool has_room_for_copy(const ClusterConfig& config, DatabaseId id) {
  const std::string database = database_path_of(config.nodes.front(), id);
  std::error_code error;
  std::uintmax_t needed = SpaceReserve::kCopiesLeaveBytes;
  for (const char* suffix : {"", "-state"}) {
    if (!error) needed += 2 * std::filesystem::file_size(database + suffix, error);
  }
  return !error &&
         std::filesystem::space(directory_of(snapshot_copy_of(config)), error).available >= needed;
}

class StreamedParts final : public SnapshotParts {
 public:
  StreamedParts(RunningCluster& cluster, DatabaseId id) {
    cluster.databases()->stream_snapshot(id, pipe_, has_room_for_copy(cluster.config(), id));
  }
  ~StreamedParts() override { pipe_->end(fail(ErrorCode::shutting_down, "The upload ended.")); }

  Result<SnapshotPipe::Head> head() override { return pipe_->head(); }
  Result<std::string> next() override { return pipe_->read(); }

 private:
  const std::shared_ptr<SnapshotPipe> pipe_ = std::make_shared<SnapshotPipe>(kBackupFileBytes);
};

class CopiedParts final : public SnapshotParts {
 public:
  CopiedParts(RunningCluster& cluster, DatabaseId id) : cluster_(cluster), id_(id) {}
  ~CopiedParts() override { remove_snapshot_copy(cluster_.config()); }

  Result<SnapshotPipe::Head> head() override {
    const std::string file = snapshot_copy_of(cluster_.config());
    std::promise<Result<Position>> promise;
    std::future<Result<Position>> copied = promise.get_future();
    const std::shared_ptr<Database> database = cluster_.databases()->database({.id = id_});
    database->backup(file, CopyKind::snapshot, [&promise](Result<Position> position) {
      promise.set_value(std::move(position));
    });
    if (const Result<Position> position = copied.get(); !position) return fail(position);
    const Result<ClusterMeta> meta = read_snapshot_meta(file);
    if (!meta) return fail(meta);
    input_.open(file, std::ios::binary);
    return SnapshotPipe::Head{.index = meta->applied.index, .digest = meta->digest};
  }

  Result<std::string> next() override {
    std::string part(kBackupFileBytes, '\0');
    if (!input_.read(part.data(), static_cast<std::streamsize>(part.size())) && !input_.eof())
      return fail(ErrorCode::io_error, "The snapshot that was made cannot be read.");
    part.resize(static_cast<std::size_t>(input_.gcount()));
    return part;
  }

 private:
  RunningCluster& cluster_;
  const DatabaseId id_;
  std::ifstream input_;
};

}  // namespace

std::unique_ptr<SnapshotParts> stream_snapshot_parts(RunningCluster& cluster, DatabaseId id) {
  return std::make_unique<StreamedParts>(cluster, id);
}

std::unique_ptr<SnapshotParts> copy_snapshot_parts(RunningCluster& cluster, DatabaseId id) {
  return std::make_unique<CopiedParts>(cluster, id);
}

void remove_snapshot_copy(const ClusterConfig& config) {
  std::error_code ignored;
  for (const char* suffix : {"", ".partial"})
    std::filesystem::remove(snapshot_copy_of(config) + suffix, ignored);
}

}  // namespace quorate
