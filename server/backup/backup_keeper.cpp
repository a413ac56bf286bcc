#include "server/backup/backup_keeper.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <future>

#include "core/storage/backed_up.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/storage/log_rescue.hpp"
#include "core/util/unix_time.hpp"
#include "core/wire/batch_codec.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kPartBytes = 64UL * 1024 * 1024;
constexpr std::int64_t kPatienceMs = 10'000;
// A snapshot that failed, perhaps for lack of space, is tried again after this time.
constexpr std::int64_t kRetryMs = 60'000;
// How often a process looks whether it is its turn to keep the backup.
constexpr std::chrono::milliseconds kKeeperLookTime{500};
constexpr std::chrono::seconds kFinishTime{3};
// Other processes that are stopping, too, may forward writes for a moment longer.
constexpr std::chrono::milliseconds kQuietTime{50};
constexpr int kLastRounds = 10;
constexpr std::chrono::seconds kLongestQuiet{3'600};

const NodeConfig* find_node(const ClusterConfig& config, const std::string& id) {
  const auto found = std::ranges::find(config.nodes, id, &NodeConfig::id);
  return found == config.nodes.end() || found->witness ? nullptr : &*found;
}

Error vanished() {
  return {.code = ErrorCode::io_error,
          .message =
              "Its files have vanished. If their disk is not mounted, mount it. To begin "
              "anew, restart the server."};
}

}  // namespace

BackupKeeper::BackupKeeper(RunningCluster& cluster, std::unique_ptr<BackupStore> store,
                           BackupOptions options)
    : cluster_(cluster),
      store_(std::move(store)),
      options_(std::move(options)),
      snapshot_file_(cluster.config().nodes.front().database + ".backup-snapshot"),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

BackupKeeper::~BackupKeeper() {
  store_->is_cancelled = true;
}

void BackupKeeper::finish() {
  std::unique_lock lock(mutex_);
  is_finishing_ = true;
  wake_.notify_all();
  if (!wake_.wait_for(lock, kFinishTime, [this] { return has_finished_; }) || failure_)
    spdlog::warn("the backup lacks the latest writes until a node of this cluster leads again");
}

void BackupKeeper::run(const std::stop_token& stop) {
  // Until it is known what the backup has.
  backed_up_to() = 0;
  std::error_code ignored;
  // The previous process may have ended while it copied.
  for (const char* suffix : {"", ".partial"}) fs::remove(snapshot_file_ + suffix, ignored);
  for (bool is_finishing = false; !is_finishing;) {
    attempt([&] { return keep_up(stop); });
    const auto pause =
        catalog_ || failure_ ? options_.every : std::min(options_.every, kKeeperLookTime);
    std::unique_lock lock(mutex_);
    is_finishing = wake_.wait_for(lock, stop, pause, [this] { return is_finishing_; });
    if (stop.stop_requested()) return;
  }
  attempt([this] { return keep_last_writes(); });
  const std::lock_guard lock(mutex_);
  has_finished_ = true;
  wake_.notify_all();
}

void BackupKeeper::attempt(const std::function<Result<void>()>& work) {
  Result<void> done;
  try {
    done = work();
  } catch (const std::exception& exception) {
    done = fail(ErrorCode::internal, exception.what());
  }
  if (!done) {
    // What is there may have changed, or only part of it was written.
    catalog_.reset();
    log_failure(done.error());
  } else if (failure_) {
    spdlog::info("the backup is up to date again");
    failure_.reset();
  }
  backup_failure() = done ? nullptr : std::make_shared<const std::string>(done.error().message);
  if (!done) ++failures;
}

void BackupKeeper::log_failure(const Error& error) {
  Failure& failure = failure_ ? *failure_ : failure_.emplace(Failure{});
  const auto now = std::chrono::steady_clock::now();
  const bool is_news = error.message != failure.message && now >= failure.quiet_until &&
                       error.code != ErrorCode::shutting_down;
  spdlog::log(is_news ? spdlog::level::err : spdlog::level::debug,
              "the backup is not up to date: {}", error.message);
  if (!is_news) return;
  failure = {.message = error.message,
             .quiet_until = now + failure.pause,
             .pause = std::min(2 * failure.pause, kLongestQuiet)};
}

// Adds what a node of this process has applied. It need not be the leader for that.
Result<void> BackupKeeper::keep_rest(const ClusterStatus& status) {
  const NodeConfig* const node = find_node(cluster_.config(), status.source);
  const auto own = std::ranges::find(status.nodes, status.source, &NodeStatus::id);
  if (node == nullptr || own == status.nodes.end() || own->state != "running") return {};
  if (!catalog_) {
    if (auto opened = open_catalog(status.cluster_id); !opened) return opened;
  }
  if (catalog_->snapshots.empty()) return fail(ErrorCode::not_found, "It has no snapshot yet.");
  return keep_log(*node, *own, unix_ms());
}

Result<void> BackupKeeper::keep_last_writes() {
  for (int round = 0; round < kLastRounds; ++round) {
    const ClusterStatus status = cluster_.database().known_status();
    const bool is_others_turn = !status.leader.empty() && status.leader != status.source;
    if (is_others_turn || find_node(cluster_.config(), status.source) == nullptr) return {};
    if (round != 0 && log_end_ >= status.commit_index) return {};
    const Result<void> kept = keep_rest(status);
    // The end of the log may just be being written.
    if (!kept && kept.error().code != ErrorCode::node_unavailable) return kept;
    std::this_thread::sleep_for(kQuietTime);
  }
  return fail(ErrorCode::shutting_down, "Clients are still writing through other nodes.");
}

Result<void> BackupKeeper::keep_up(const std::stop_token& stop) {
  const std::int64_t now_ms = unix_ms();
  const ClusterStatus status = cluster_.database().known_status();
  const NodeConfig* const node = find_node(cluster_.config(), status.leader);
  if (node == nullptr || status.source != status.leader) {
    // If the majority is lost, nobody else will add what this node has decided last.
    const Result<void> kept =
        catalog_ && status.leader.empty() ? keep_rest(status) : Result<void>();
    catalog_.reset();
    return kept;
  }
  const NodeStatus& leader = *std::ranges::find(status.nodes, status.leader, &NodeStatus::id);
  // The first leader of a new cluster has nothing to copy yet.
  if (leader.applied_index == 0) return {};
  if (!catalog_) {
    if (auto opened = open_catalog(status.cluster_id); !opened) return opened;
  }
  // First, because the disk may be full.
  if (auto removed = remove_old(now_ms); !removed) return removed;
  if (catalog_->snapshots.empty()) {
    if (auto taken = take_snapshot(stop); !taken) return taken;
    go_on_from_snapshot();
  }
  // A new leader may need a moment to learn what is decided.
  if (leader.applied_index >= log_end_)
    behind_since_ms_ = 0;
  else if (behind_since_ms_ == 0)
    behind_since_ms_ = now_ms;
  if (behind_since_ms_ != 0 && now_ms - behind_since_ms_ > kPatienceMs)
    return begin_another(status.cluster_id, stop);
  Result<void> kept = keep_log(*node, leader, now_ms);
  if (!kept && kept.error().code == ErrorCode::identity_mismatch)
    return begin_another(status.cluster_id, stop);
  const bool is_unfinished = !kept && kept.error().code == ErrorCode::node_unavailable;
  if (!is_unfinished) unfinished_since_ms_ = 0;
  if (is_unfinished && unfinished_since_ms_ == 0) unfinished_since_ms_ = now_ms;
  if (is_unfinished && now_ms - unfinished_since_ms_ < kPatienceMs) return {};
  if (is_unfinished || (!kept && kept.error().code == ErrorCode::not_found)) {
    // The backup could not be written for too long, or the log is damaged.
    kept = take_snapshot(stop);
    if (kept) {
      spdlog::warn(
          "backup: the log no longer has everything after index {}, so no moment between that and "
          "index {} can be restored",
          log_end_, catalog_->snapshots.back().index);
      go_on_from_snapshot();
    }
  }
  if (!kept) return kept;
  backed_up_to() = log_end_;
  index = log_end_;
  if (auto looked = look_for_damage(); !looked) return looked;
  if (!needs_snapshot_) complete_since_ms = now_ms;
  const bool is_due = needs_snapshot_ ||
                      now_ms - catalog_->snapshots.back().time_ms > options_.snapshot_every.count();
  if (is_due && now_ms >= next_snapshot_ms_) {
    if (auto taken = take_snapshot(stop); !taken) {
      next_snapshot_ms_ = now_ms + kRetryMs;
      return taken;
    }
    needs_snapshot_ = false;
    complete_since_ms = now_ms;
  }
  return {};
}

Result<void> BackupKeeper::look_for_damage() {
  if (needs_snapshot_) return {};
  const Result<void> sound = watch_.look(*store_, *catalog_, log_end_);
  if (sound || !is_lost(sound.error())) return sound;
  if (auto there = check_files(); !there) return there;
  spdlog::error("backup: {} A new snapshot follows.", sound.error().message);
  ++failures;
  needs_snapshot_ = true;
  return {};
}

// Error: io_error, if the latest files are not there any more.
Result<void> BackupKeeper::check_files() const {
  const std::string& latest =
      catalog_->logs.empty() ? name_of(catalog_->snapshots.back()) : name_of(catalog_->logs.back());
  const auto there = store_->get(path_of(latest));
  return there || there.error().code != ErrorCode::not_found ? Result<void>() : fail(vanished());
}

// Goes on with the latest one of this cluster.
Result<void> BackupKeeper::open_catalog(const std::string& cluster_id) {
  Result<std::vector<BackupCatalog>> all = read_catalogs(*store_);
  if (!all) return fail(all);
  catalog_ = BackupCatalog{.cluster_id = cluster_id};
  for (BackupCatalog& each : *all) {
    if (each.cluster_id == cluster_id || each.cluster_id.starts_with(cluster_id + "."))
      catalog_ = std::move(each);
  }
  const auto end = catalog_->end();
  if (!end && has_begun_) {
    return fail(vanished());
  }
  if (end) go_on_from(end->index, end->digest);
  return {};
}

void BackupKeeper::go_on_from_snapshot() {
  go_on_from(catalog_->snapshots.back().index, catalog_->snapshots.back().digest);
}

void BackupKeeper::go_on_from(Index end, const Digest& digest) {
  has_begun_ = true;
  log_end_ = end;
  log_place_ = 0;
  content_.begin_at(digest);
}

Result<void> BackupKeeper::begin_another(const std::string& cluster_id,
                                         const std::stop_token& stop) {
  spdlog::warn(
      "backup: the cluster's history does not continue the one that is kept, so another backup "
      "begins beside it");
  catalog_ = BackupCatalog{.cluster_id = cluster_id + "." + std::to_string(unix_ms())};
  behind_since_ms_ = 0;
  const Result<void> taken = take_snapshot(stop);
  if (taken) go_on_from_snapshot();
  return taken;
}

Result<void> BackupKeeper::take_snapshot(const std::stop_token& stop) {
  std::error_code ignored;
  fs::remove(snapshot_file_, ignored);
  std::promise<Result<Position>> promise;
  std::future<Result<Position>> copied = promise.get_future();
  cluster_.database().backup(
      snapshot_file_, CopyKind::snapshot,
      [&promise](Result<Position> position) { promise.set_value(std::move(position)); });
  if (const Result<Position> position = copied.get(); !position) return fail(position);
  BackupSnapshot snapshot{.time_ms = unix_ms()};
  Result<void> taken = put_snapshot(snapshot, stop);
  fs::remove(snapshot_file_, ignored);
  if (taken) taken = store_->put(path_of(name_of(snapshot)), "");
  if (!taken) {
    for (std::uint64_t part = 1; part <= snapshot.parts; ++part) [[maybe_unused]]
      const auto removed = store_->remove(path_of(name_of_part(snapshot, part)));
    return taken;
  }
  catalog_->snapshots.push_back(snapshot);
  watch_.note_written(snapshot);
  spdlog::info("backup: a snapshot of index {}", snapshot.index);
  return {};
}

Result<void> BackupKeeper::put_snapshot(BackupSnapshot& snapshot, const std::stop_token& stop) {
  const Result<ClusterMeta> meta = read_snapshot_meta(snapshot_file_);
  if (!meta) return fail(meta);
  snapshot.index = meta->applied.index;
  snapshot.digest = meta->digest;
  std::ifstream input(snapshot_file_, std::ios::binary);
  std::string part(kPartBytes, '\0');
  while (input.read(part.data(), static_cast<std::streamsize>(part.size())), input.gcount() != 0) {
    if (stop.stop_requested())
      return fail(ErrorCode::shutting_down, "The server stops during a snapshot.");
    const std::string_view bytes(part.data(), static_cast<std::size_t>(input.gcount()));
    const std::string name = path_of(name_of_part(snapshot, ++snapshot.parts));
    if (auto written = store_->put(name, pack(bytes)); !written) return written;
  }
  if (!input.eof()) return fail(ErrorCode::io_error, "The snapshot that was made cannot be read.");
  return {};
}

Result<void> BackupKeeper::keep_log(const NodeConfig& node, const NodeStatus& status,
                                    std::int64_t now_ms) {
  if (status.applied_index <= log_end_) return {};
  LogOffset place = log_place_;
  Result<std::vector<Entry>> entries =
      read_decided(node.log, log_end_, status.applied_index, place);
  if (!entries) return fail(entries);
  const std::size_t all = entries->size();
  // The rest of a transaction in several entries follows. It changes nothing before its end.
  while (!entries->empty() && entries->back().kind == EntryKind::batch) {
    const auto batch = decode_batch(*entries->back().payload);
    if (!batch) return fail(batch);
    if (batch->is_last) break;
    entries->pop_back();
  }
  if (entries->empty()) return {};
  if (auto there = check_files(); !there) return there;
  if (entries->size() == all) log_place_ = place;
  const BackupLog log{.first = log_end_ + 1,
                      .last = entries->back().index,
                      .time_ms = now_ms,
                      .digest = parse_digest(status.digest)};
  const Result<bool> is_same = content_.leads_to(log.digest, *entries);
  if (!is_same) return fail(is_same);
  needs_snapshot_ |= content_.was_replaced();
  if (!*is_same)
    return fail(ErrorCode::identity_mismatch, "The cluster has another history than the backup.");
  LogFrame frame;
  frame.entries = std::move(*entries);
  if (auto written = store_->put(path_of(name_of(log)), pack(encode(frame))); !written)
    return written;
  catalog_->logs.push_back(log);
  log_end_ = log.last;
  return {};
}

// Keeps the latest snapshot that is old enough, so that every moment since then can be restored.
Result<void> BackupKeeper::remove_old(std::int64_t now_ms) {
  std::vector<BackupSnapshot>& snapshots = catalog_->snapshots;
  while (snapshots.size() > 1 && now_ms - snapshots[1].time_ms > options_.keep.count()) {
    const BackupSnapshot old = snapshots.front();
    // Without this file, the others do not count.
    if (auto removed = store_->remove(path_of(name_of(old))); !removed) return removed;
    for (std::uint64_t part = 1; part <= old.parts; ++part) {
      if (auto removed = store_->remove(path_of(name_of_part(old, part))); !removed) return removed;
    }
    snapshots.erase(snapshots.begin());
    while (!catalog_->logs.empty() && catalog_->logs.front().last <= snapshots.front().index) {
      const std::string name = path_of(name_of(catalog_->logs.front()));
      if (auto removed = store_->remove(name); !removed) return removed;
      catalog_->logs.erase(catalog_->logs.begin());
    }
  }
  return {};
}

}  // namespace quorate
