#include "core/storage/snapshot_files.hpp"

#include <algorithm>
#include <sstream>
#include <vector>

#include "base/files/file.hpp"
#include "base/util/running_digest.hpp"
#include "core/storage/paced_writeback.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kReadBytes = 1024UL * 1024;

class SnapshotFiles final : public SnapshotStore {
 public:
  SnapshotFiles(const fs::path& database, Disk& disk)
      : disk_(disk),
        lent_(with_suffix(database, ".lent")),
        incoming_(with_suffix(database, ".incoming")),
        incoming_info_(with_suffix(database, ".incoming-info")),
        complete_(with_suffix(database, ".snapshot")),
        replacement_(with_suffix(database, ".replacement")),
        prepared_(with_suffix(database, ".replacement-snapshot")) {
    forget();
    drop_prepared();
  }
  ~SnapshotFiles() override { forget(); }

  Result<SnapshotInfo> make(EngineFiles& engine) override {
    forget();
    auto position = engine.snapshot(lent_);
    if (!position) return fail(position);
    auto digest = digest_of_file(lent_);
    if (!digest) return fail(digest);
    return SnapshotInfo{.name = to_string(digest->digest()) + "-" + std::to_string(digest->size()),
                        .position = *position,
                        .total_bytes = digest->size(),
                        .digest = digest->digest()};
  }

  Result<std::string> read(std::uint64_t offset, std::size_t max_bytes) override {
    return read_from(lent_, offset, max_bytes);
  }

  void forget() override { drop(lent_); }

  std::optional<std::pair<SnapshotInfo, std::uint64_t>> incoming() override {
    const auto file = disk_.open(incoming_info_, Disk::Access::read);
    std::string bytes;
    if (!file || !(*file)->read(0, kReadBytes, bytes)) return std::nullopt;
    std::istringstream text(bytes);
    SnapshotInfo info;
    std::string digest;
    if (!(text >> info.name >> info.position.index >> info.position.term >> info.total_bytes >>
          digest)) {
      return std::nullopt;
    }
    info.digest = parse_digest(digest);
    const auto received = disk_.size_of(incoming_);
    if (!received || *received > info.total_bytes) return std::nullopt;
    return std::pair(info, *received);
  }

  Result<void> begin(const SnapshotInfo& info) override {
    drop_incoming();
    if (auto made = disk_.open(incoming_, Disk::Access::start_over); !made) return fail(made);
    std::ostringstream text;
    text << info.name << ' ' << info.position.index << ' ' << info.position.term << ' '
         << info.total_bytes << ' ' << to_string(info.digest) << '\n';
    const auto file = disk_.open(incoming_info_, Disk::Access::start_over);
    if (!file) return fail(file);
    received_.reset();
    return (*file)->write(0, text.str());
  }

  Result<void> append(const std::string& bytes) override {
    const auto file = disk_.open(incoming_, Disk::Access::write);
    if (!file) return fail(file);
    const auto size = (*file)->size();
    if (!size) return fail(size);
    if (auto written = (*file)->write(*size, bytes); !written) return written;
    return count_received(**file, *size, bytes);
  }

  Result<Digest> incoming_digest() override {
    const auto begun = incoming();
    if (begun && begun->second == received_.size()) return received_.digest();
    const auto all = digest_of_file(incoming_);
    if (!all) return fail(all);
    return all->digest();
  }

  void drop_incoming() override {
    drop(incoming_info_);
    drop(incoming_);
  }

  Result<void> complete() override {
    if (auto synced = sync(incoming_); !synced) {
      // It is unknown which bytes are on the disk, so all of them have to be fetched again.
      drop_incoming();
      return synced;
    }
    if (auto renamed = disk_.rename(incoming_, complete_); !renamed) return renamed;
    drop_incoming();
    return disk_.sync_directory(directory_of(complete_));
  }

  Result<void> write_replacement(const RestoreRecord& chunk) override {
    drop_prepared();
    const auto file = disk_.open(
        replacement_, chunk.offset == 0 ? Disk::Access::start_over : Disk::Access::write);
    if (!file) return fail(file);
    const auto size = (*file)->size();
    if (!size) return fail(size);
    if (chunk.offset > *size) return {};
    if (auto written = (*file)->write(chunk.offset, chunk.bytes); !written) return written;
    if (auto synced = (*file)->sync(); !synced) return synced;
    return chunk.offset == 0 ? disk_.sync_directory(directory_of(replacement_)) : Result<void>{};
  }

  Result<bool> has_replacement(const RestoreEnd& end) override {
    if (disk_.size_of(replacement_) < end.total_bytes) return false;
    const auto digest = digest_of_file(replacement_, end.total_bytes);
    if (!digest) return fail(digest);
    return digest->digest() == end.digest;
  }

  Result<void> prepare_replacement(const EngineFiles& engine, const RestoreEnd& end) override {
    if (prepared_bytes_ == end.total_bytes) return {};
    drop_prepared();
    if (engine.appends_to_base(replacement_, end.total_bytes)) return {};
    Result<void> copied = copy(replacement_, prepared_, end.total_bytes);
    prepared_bytes_ = end.total_bytes;
    if (!copied) drop_prepared();
    return copied;
  }

  bool has_part_of_replacement() override { return disk_.size_of(replacement_).has_value(); }

  void drop_replacement() override {
    drop_prepared();
    drop(replacement_);
  }

  Result<void> complete_replacement(EngineFiles& engine, const ClusterMeta& meta,
                                    const std::vector<KeyedOutcome>& outcomes) override {
    const fs::path& file = std::exchange(prepared_bytes_, {}) ? prepared_ : replacement_;
    if (auto made = engine.make_snapshot_of(file, meta, outcomes); !made) return made;
    if (auto renamed = disk_.rename(file, complete_); !renamed) return renamed;
    return disk_.sync_directory(directory_of(complete_));
  }

  std::optional<fs::path> completed() override {
    if (!disk_.size_of(complete_)) return std::nullopt;
    return complete_;
  }

  Result<void> remove_completed() override {
    drop(replacement_);
    if (auto removed = disk_.remove(complete_); !removed) return removed;
    return disk_.sync_directory(directory_of(complete_));
  }

 private:
  void drop_prepared() {
    prepared_bytes_.reset();
    for (const char* suffix : {"", "-wal", "-shm", "-journal"})
      drop(with_suffix(prepared_, suffix));
  }

  Result<std::string> read_from(const fs::path& path, std::uint64_t offset, std::size_t max_bytes) {
    const auto file = disk_.open(path, Disk::Access::read);
    if (!file) return fail(file);
    std::string bytes;
    if (auto done = (*file)->read(offset, max_bytes, bytes); !done) return fail(done);
    return bytes;
  }

  // A file that cannot be removed takes up space, but does no other harm.
  void drop(const fs::path& path) {
    [[maybe_unused]] const Result<void> removed = disk_.remove(path);
  }

  Result<void> sync(const fs::path& path) {
    const auto file = disk_.open(path, Disk::Access::write);
    if (!file) return fail(file);
    return (*file)->sync();
  }

  // Passes the file's bytes up to `end` to take(), in chunks.
  Result<void> read_all(const fs::path& path, std::uint64_t end, const auto& take) {
    const auto file = disk_.open(path, Disk::Access::read);
    if (!file) return fail(file);
    std::string bytes;
    for (std::uint64_t at = 0;; at += bytes.size()) {
      if (auto done = (*file)->read(at, std::min(kReadBytes, end - at), bytes); !done) return done;
      if (bytes.empty()) return {};
      if (Result<void> taken = take(at, bytes); !taken) return taken;
    }
  }

  Result<RunningDigest> digest_of_file(const fs::path& path, std::uint64_t end = UINT64_MAX) {
    RunningDigest digest;
    const auto add = [&](std::uint64_t, const std::string& bytes) -> Result<void> {
      digest.add(bytes.data(), bytes.size());
      return {};
    };
    if (auto done = read_all(path, end, add); !done) return fail(done);
    return digest;
  }

  Result<void> copy(const fs::path& from, const fs::path& to, std::uint64_t end) {
    const auto target = disk_.open(to, Disk::Access::start_over);
    if (!target) return fail(target);
    return read_all(from, end, [&](std::uint64_t at, const std::string& bytes) {
      return (*target)->write(at, bytes);
    });
  }

  // Adds to the digest of the received bytes. After a restart, the bytes received before are read
  // once.
  Result<void> count_received(const DiskFile& file, std::uint64_t former_size,
                              const std::string& bytes) {
    if (file.descriptor() >= 0 &&
        !writeback_.wrote(file.descriptor(), former_size + bytes.size())) {
      // It is unknown which bytes are on the disk, so all of them have to be fetched again.
      drop_incoming();
      return fail(ErrorCode::io_error, "the disk cannot keep " + incoming_.string());
    }
    if (received_.size() == former_size) {
      received_.add(bytes.data(), bytes.size());
      return {};
    }
    auto all = digest_of_file(incoming_);
    if (!all) return fail(all);
    received_ = std::move(*all);
    return {};
  }

  Disk& disk_;
  const fs::path lent_;
  const fs::path incoming_;
  const fs::path incoming_info_;
  const fs::path complete_;
  const fs::path replacement_;
  const fs::path prepared_;
  // Set while prepared_ is a copy of so much of replacement_.
  std::optional<std::uint64_t> prepared_bytes_;
  // Digest of incoming_, once something has been appended.
  RunningDigest received_;
  PacedWriteback writeback_;
};

}  // namespace

std::unique_ptr<SnapshotStore> open_snapshot_files(const fs::path& database, Disk& disk) {
  return std::make_unique<SnapshotFiles>(database, disk);
}

}  // namespace quorate
