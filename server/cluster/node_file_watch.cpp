#include "server/cluster/node_file_watch.hpp"

#include <spdlog/spdlog.h>

#include <utility>

#include "base/files/file.hpp"
#include "core/replica/last_copy.hpp"
#include "core/storage/unused_path.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::int64_t kFileLookUs = 2'000'000;

// A missing file has a time of its own.
bool has_new_time(const fs::path& path, std::optional<fs::file_time_type>& known) {
  std::error_code missing;
  const fs::file_time_type now = fs::last_write_time(path, missing);
  return std::exchange(known, now) != now;
}

}  // namespace

NodeFileWatch::NodeFileWatch(NodeConfig node, const SegmentGuard& log, DbNode* data,
                             Executor& consensus, std::function<void(const Error&)> on_log_lost)
    : node_(std::move(node)),
      log_(log),
      data_(data),
      consensus_(consensus),
      on_log_lost_(std::move(on_log_lost)) {
  look_later();
}

void NodeFileWatch::look_later() {
  consensus_.post_at(consensus_.now_us() + kFileLookUs, [this] { look(); });
}

void NodeFileWatch::look() {
  if (const Result<void> in_place = log_.check_all(); !in_place)
    return on_log_lost_(in_place.error());
  if (data_ != nullptr) {
    if (has_new_time(catalog_file_of(node_), catalog_time_)) data_->check_catalog_file();
    if (has_new_time(databases_directory_of(node_), databases_time_)) data_->check_database_files();
  }
  look_later();
}

// A missing parent is not created, because the operator may be about to put it back.
Result<fs::path> NodeFileWatch::save_log() const {
  fs::path directory = unused_path(node_.log + ".rescued");
  std::error_code error;
  if (fs::create_directory(directory, error); error)
    return fail(ErrorCode::io_error,
                "cannot create " + directory.string() + ": " + error.message());
  Result<void> saved = log_.copy_to(directory);
  if (saved) saved = sync_directory(directory_of(directory));
  if (saved) return directory;
  fs::remove_all(directory, error);
  return fail(saved);
}

std::optional<std::string> NodeFileWatch::rescue_lost_log() const {
  const Result<void> in_place = log_.check_all();
  if (in_place) return std::nullopt;
  const std::string lost = in_place.error().message + " Without its log, the node stays down. ";
  const Result<fs::path> saved = save_log();
  if (!saved) {
    return lost + "The log could not be saved: " + saved.error().message +
           ". If you have the node's files, stop the server, put them back, and start it. If not, "
           "and a majority of the nodes runs, add this one as a new node. Otherwise: " +
           std::string(kWayBack);
  }
  // It may have gone with the log, and the node no longer runs to store it again.
  if (const Result<void> put = data_ != nullptr ? data_->put_back_catalog_file() : Result<void>();
      !put)
    spdlog::error("node {}: Its catalog is missing too: {}", node_.id, put.error().message);
  return lost + "It has saved a copy. Stop the server, move " + node_.log +
         " away if it exists, run `mv " + saved->string() + " " + node_.log +
         "`, and start the server. If it refuses, run `quorate recover`. A backup then "
         "continues under a new id, which the status names.";
}

}  // namespace quorate
