#include "server/backup/writing/backup_keeper.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "core/storage/backed_up.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/util/unix_time.hpp"
#include "server/backup/writing/backup_expiry.hpp"

namespace quorate {
namespace {

constexpr std::int64_t kPatienceMs = 10'000;
// How often a process looks whether it is its turn to keep the backup.
constexpr std::chrono::milliseconds kKeeperLookTime{500};
constexpr std::chrono::seconds kFinishTime{3};
// Other processes that are stopping, too, may forward writes for a moment longer.
constexpr std::chrono::milliseconds kQuietTime{50};
constexpr int kLastRounds = 10;

const NodeConfig* find_node(const ClusterConfig& config, const std::string& id) {
  const auto found = std::ranges::find(config.nodes, id, &NodeConfig::id);
  return found == config.nodes.end() || found->witness ? nullptr : &*found;
}

LogCutter::Target applied_by(const NodeConfig& node, const NodeStatus& status,
                             std::int64_t now_ms) {
  return {.log_directory = node.log,
          .index = status.applied_index,
          .digest = parse_digest(status.digest),
          .now_ms = now_ms};
}

}  // namespace

BackupKeeper::BackupKeeper(RunningCluster& cluster, std::unique_ptr<BackupStore> store,
                           BackupOptions options)
    : cluster_(cluster),
      store_(std::move(store)),
      options_(std::move(options)),
      timeline_(*store_, cluster.config()),
      manifests_(*store_, cluster.databases(), options_.every),
      health_(options_.every),
      check_(options_, cluster.config().nodes.front().database),
      watch_([this](const std::vector<BackupCatalog>& all) { timeline_.announce(all); }),
      writer_(cluster, *store_, timeline_, log_, watch_, options_.every),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

BackupKeeper::~BackupKeeper() {
  store_->is_cancelled = true;
}

void BackupKeeper::finish() {
  std::unique_lock lock(mutex_);
  is_finishing_ = true;
  wake_.notify_all();
  if (!wake_.wait_for(lock, kFinishTime, [this] { return has_finished_; }) ||
      BackupHealth::is_failing())
    spdlog::warn("the backup lacks the latest writes until a node of this cluster leads again");
}

void BackupKeeper::run(const std::stop_token& stop) {
  // Until it is known what the backup has.
  backed_up_to() = 0;
  remove_snapshot_copy(cluster_.config());
  for (bool is_finishing = false; !is_finishing;) {
    attempt([&] { return keep_up(stop); });
    is_finishing = pause(stop);
    if (stop.stop_requested()) return;
  }
  check_.stop();
  writer_.forget_failure();
  manifests_.forget();
  attempt([this] { return keep_last_writes(); });
  const std::lock_guard lock(mutex_);
  has_finished_ = true;
  wake_.notify_all();
}

// Waits for the next round. Returns whether the server is stopping.
bool BackupKeeper::pause(const std::stop_token& stop) {
  const bool is_failing = BackupHealth::is_failing();
  const auto until = std::chrono::steady_clock::now() + options_.every;
  std::unique_lock lock(mutex_);
  if (manifests_.take_progress() && !is_failing) {
    is_backup_awaited() = false;
    return is_finishing_;
  }
  for (;;) {
    const auto look_at = std::min(until, std::chrono::steady_clock::now() + kKeeperLookTime);
    if (wake_.wait_until(lock, stop, look_at, [this] { return is_finishing_; })) return true;
    if (stop.stop_requested() || look_at == until) return false;
    if (!is_failing && (!catalog_ || is_backup_awaited().exchange(false))) return false;
  }
}

void BackupKeeper::attempt(const std::function<Result<void>()>& work) {
  Result<void> done;
  try {
    done = work();
  } catch (const std::exception& exception) {
    done = fail(ErrorCode::internal, exception.what());
  }
  // What is there may have changed, or only part of it was written.
  if (!done) catalog_.reset();
  if (timeline_.take_vanished()) health_.note_complete(0);
  if (!done)
    health_.note_failure(done.error());
  else if (writer_.failure())
    health_.note_failure(writer_.failure()->error);
  else if (manifests_.failure())
    health_.note_failure(manifests_.failure()->error);
  else if (catalog_)
    health_.note_success();
  else if (!leads_)
    health_.withdraw();
}

// A check that has passed leaves a file, so that the next leader keeps to the schedule.
void BackupKeeper::check_restore() {
  if (const std::optional<Result<Index>> result = check_.take_result(); result && *result) {
    const BackupCheck passed{.index = **result, .time_ms = unix_ms()};
    spdlog::info("backup: the restore check of index {} has passed", passed.index);
    health_.note_check(passed);
    if (catalog_ && store_->put(catalog_->path_of(name_of(passed)), ""))
      catalog_->checks.push_back(passed);
  } else if (result) {
    health_.note_failed_check(result->error());
    watch_.distrust();
    manifests_.distrust();
  }
  if (catalog_ && !catalog_->snapshots.empty() && !manifests_.is_awaited(*catalog_))
    check_.start_if_due(catalog_->cluster_id, health_.checked_ms());
}

// Adds what a node of this process has applied. It need not be the leader for that.
Result<void> BackupKeeper::keep_rest(const ClusterStatus& status) {
  const NodeConfig* const node = find_node(cluster_.config(), status.source);
  const auto own = std::ranges::find(status.nodes, status.source, &NodeStatus::id);
  if (node == nullptr || own == status.nodes.end()) return {};
  // The log of a node that stops is as good as before.
  if (own->state != "running" && own->state != "stopped") return {};
  if (!catalog_) {
    auto opened = open_catalog({.status = status, .applied = applied_by(*node, *own, unix_ms())});
    if (!opened || !catalog_) return opened;
  }
  if (catalog_->snapshots.empty()) return fail(ErrorCode::not_found, "It has no snapshot yet.");
  return keep_log(*node, *own, horizon_.advance(*own, unix_ms()));
}

Result<void> BackupKeeper::keep_last_writes() {
  for (int round = 0; round < kLastRounds; ++round) {
    const ClusterStatus status = cluster_.cluster().known_status();
    const bool is_others_turn = !status.leader.empty() && status.leader != status.source;
    if (is_others_turn || find_node(cluster_.config(), status.source) == nullptr) return {};
    if (round != 0 && log_.end() >= status.commit_index) return {};
    const Result<void> kept = keep_rest(status);
    // Other processes that are stopping may add the same, and the log's end may be being written.
    if (!kept && kept.error().code == ErrorCode::leadership_lost)
      catalog_.reset();
    else if (!kept && kept.error().code != ErrorCode::node_unavailable)
      return kept;
    // The backup has more than this node.
    if (kept && !catalog_ && round + 1 == kLastRounds) return {};
    std::this_thread::sleep_for(kQuietTime);
  }
  return fail(ErrorCode::shutting_down, "Clients are still writing through other nodes.");
}

Result<void> BackupKeeper::keep_up(const std::stop_token& stop) {
  const std::int64_t now_ms = unix_ms();
  const ClusterStatus status = cluster_.cluster().known_status();
  const NodeConfig* const node = find_node(cluster_.config(), status.leader);
  leads_ = node != nullptr && status.source == status.leader;
  if (!leads_) {
    if (node == nullptr && !status.leader.empty()) timeline_.note_followed(status.term);
    check_.stop();
    writer_.forget_failure();
    manifests_.forget();
    // If the majority is lost, nobody else will add what this node has decided last.
    const Result<void> kept =
        catalog_ && status.leader.empty() ? keep_rest(status) : Result<void>();
    catalog_.reset();
    horizon_ = {};
    return kept;
  }
  health_.begin();
  // The first leader of a new cluster has nothing to copy yet.
  const NodeStatus& leader = *std::ranges::find(status.nodes, status.leader, &NodeStatus::id);
  if (leader.applied_index == 0) return {};
  round_horizon_ms_ = horizon_.advance(leader, now_ms);
  Result<void> kept = catalog_ ? timeline_.check_held() : Result<void>();
  if (!catalog_ || (!kept && kept.error().code == ErrorCode::leadership_lost)) {
    kept = open_catalog(
        {.status = status, .applied = applied_by(*node, leader, now_ms), .may_begin = true});
  }
  if (kept && catalog_) {
    // First, because the disk may be full. A store that refuses it still gets the new files.
    const Result<void> removed = remove_expired_files(*store_, *catalog_, options_.keep, now_ms);
    kept = keep_as_leader(status, *node, now_ms, stop);
    if (kept) kept = removed;
  }
  check_restore();
  return kept;
}

Result<void> BackupKeeper::keep_as_leader(const ClusterStatus& status, const NodeConfig& node,
                                          std::int64_t now_ms, const std::stop_token& stop) {
  const NodeStatus& leader = *std::ranges::find(status.nodes, status.leader, &NodeStatus::id);
  if (catalog_->snapshots.empty()) {
    if (auto taken = writer_.take_snapshot(*catalog_, stop); !taken) return taken;
    go_on_from_snapshot();
  }
  Result<void> kept = keep_log(node, leader, round_horizon_ms_);
  if (!kept && kept.error().code == ErrorCode::identity_mismatch)
    return begin_another(status, stop);
  const bool is_unfinished = !kept && kept.error().code == ErrorCode::node_unavailable;
  if (!is_unfinished) unfinished_since_ms_ = 0;
  if (is_unfinished && unfinished_since_ms_ == 0) unfinished_since_ms_ = now_ms;
  if (is_unfinished && now_ms - unfinished_since_ms_ < kPatienceMs) return {};
  if (is_unfinished || (!kept && kept.error().code == ErrorCode::not_found)) {
    // The backup could not be written for too long, or the log is damaged.
    kept = writer_.take_snapshot(*catalog_, stop, leader.applied_index);
    if (kept) {
      spdlog::warn(
          "backup: the log no longer has everything after index {}, so no moment between that and "
          "index {} can be restored",
          log_.closed_end(), catalog_->snapshots.back().index);
      go_on_from_snapshot();
    }
  }
  if (!kept) return kept;
  backed_up_to() = log_.closed_end();
  if (!manifests_.is_awaited(*catalog_)) health_.note_index(log_.closed_end());
  if (auto looked = look_for_damage(); !looked) return looked;
  note_kept(round_horizon_ms_);
  kept = keep_snapshot(node, now_ms, stop);
  if (kept) keep_manifest(node, now_ms, stop);
  return kept;
}

// Reports that all databases can be restored up to the end of the log, if they can.
void BackupKeeper::note_kept(std::int64_t horizon_ms) {
  if (manifests_.is_awaited(*catalog_)) return;
  health_.note_index(log_.closed_end());
  if (!needs_snapshot_) health_.note_complete(horizon_ms);
}

Result<void> BackupKeeper::keep_snapshot(const NodeConfig& node, std::int64_t now_ms,
                                         const std::stop_token& stop) {
  if (!needs_snapshot_ &&
      now_ms - catalog_->snapshots.back().time_ms <= options_.snapshot_every.count()) {
    writer_.forget_failure();
    return {};
  }
  if (writer_.failure() && now_ms < writer_.failure()->next_ms) return {};
  const auto meanwhile = [&] { return keep_log_meanwhile(node); };
  const bool was_needed = std::exchange(needs_snapshot_, false);
  const Index idle_index = std::min(log_.closed_end(), unfinished_.all_after(kMainDatabase));
  if (auto taken = writer_.take_snapshot(*catalog_, stop, idle_index,
                                         was_needed ? BackupWriter::Meanwhile() : meanwhile);
      !taken) {
    needs_snapshot_ |= was_needed;
    return taken;
  }
  if (!was_needed) return {};
  manifests_.await_another();
  note_kept(round_horizon_ms_);
  return {};
}

void BackupKeeper::keep_manifest(const NodeConfig& node, std::int64_t now_ms,
                                 const std::stop_token& stop) {
  const auto until = std::chrono::steady_clock::now() + options_.every;
  const auto is_over = [&] {
    const std::lock_guard lock(mutex_);
    return stop.stop_requested() || is_finishing_ || is_backup_awaited() ||
           std::chrono::steady_clock::now() >= until;
  };
  const auto put = [&](SnapshotParts& parts, BackupSnapshot& snapshot) {
    return writer_.put_parts(*catalog_, parts, snapshot, stop,
                             [&] { return keep_log_meanwhile(node); });
  };
  const auto add = [this](const std::string& name, const std::string& bytes) {
    return writer_.add_file(*catalog_, name,
                            [&] { return write_file(*store_, *catalog_, name, bytes); });
  };
  const bool was_awaited = manifests_.is_awaited(*catalog_);
  unfinished_.forget_abandoned(now_ms);
  manifests_.advance({.files = *catalog_,
                      .log = log_,
                      .unfinished = unfinished_,
                      .is_over = is_over,
                      .put_parts = put,
                      .add_file = add});
  if (was_awaited) note_kept(round_horizon_ms_);
}

Result<void> BackupKeeper::look_for_damage() {
  if (needs_snapshot_) return {};
  const Result<void> sound = watch_.look(*store_, *catalog_, log_.closed_end());
  if (sound || !is_lost(sound.error())) return sound;
  if (auto there = check_files(); !there) return there;
  spdlog::error("backup: {} A new snapshot follows.", sound.error().message);
  ++health_.failures;
  needs_snapshot_ = true;
  return {};
}

// Error: io_error, if the latest files are not there any more.
Result<void> BackupKeeper::check_files() {
  const std::string& latest =
      catalog_->logs.empty() ? name_of(catalog_->snapshots.back()) : name_of(catalog_->logs.back());
  const auto there = store_->get(catalog_->path_of(latest));
  return there || there.error().code != ErrorCode::not_found ? Result<void>()
                                                             : fail(timeline_.vanished());
}

// Leaves no catalog if it is too early to tell which timeline is this cluster's.
Result<void> BackupKeeper::open_catalog(const OwnTimeline::Node& node) {
  catalog_.reset();
  const std::string former = timeline_.name();
  Result<std::optional<BackupCatalog>> opened = timeline_.open(node);
  if (!former.empty() && former != timeline_.name()) forget_timeline();
  if (!opened) return fail(opened);
  catalog_ = std::move(*opened);
  if (!catalog_) return {};
  health_.note_timeline(catalog_->cluster_id);
  if (const auto end = catalog_->end()) go_on_from(end->index, end->digest);
  if (!catalog_->checks.empty() && catalog_->checks.back().time_ms > health_.checked_ms())
    health_.note_check(catalog_->checks.back());
  return {};
}

void BackupKeeper::go_on_from_snapshot() {
  manifests_.await_another();
  go_on_from(catalog_->snapshots.back().index, catalog_->snapshots.back().digest);
}

void BackupKeeper::go_on_from(Index end, const Digest& digest) {
  timeline_.note_begun();
  log_.begin_at(end, digest);
  unfinished_.resume_at(end);
}

// What was restorable is in another timeline.
void BackupKeeper::forget_timeline() {
  check_.stop();
  unfinished_ = {};
  manifests_.forget();
  health_.note_timeline(timeline_.name());
  health_.note_check({});
  health_.note_index(0);
  health_.note_complete(0);
}

Result<void> BackupKeeper::begin_another(const ClusterStatus& status, const std::stop_token& stop) {
  Result<BackupCatalog> begun = timeline_.begin_another(status);
  if (!begun) return fail(begun);
  forget_timeline();
  catalog_ = std::move(*begun);
  const Result<void> taken = writer_.take_snapshot(*catalog_, stop);
  if (taken) go_on_from_snapshot();
  return taken;
}

Result<void> BackupKeeper::keep_log(const NodeConfig& node, const NodeStatus& status,
                                    std::int64_t horizon_ms) {
  if (status.applied_index <= log_.end()) return {};
  if (auto there = check_files(); !there) return there;
  const auto write = [this](const BackupLog& log, std::vector<Entry> entries) -> Result<void> {
    const LogFrame frame{.entries = std::move(entries)};
    const std::string bytes = encode(frame);
    const auto put = [&] { return write_file(*store_, *catalog_, name_of(log), bytes); };
    if (auto added = writer_.add_file(*catalog_, name_of(log), put); !added) return added;
    catalog_->logs.push_back(log);
    if (log.digest) backed_up_to() = log.last;
    return unfinished_.take(frame.entries, unix_ms());
  };
  const Result<void> cut = log_.cut(applied_by(node, status, horizon_ms), write);
  needs_snapshot_ |= log_.take_replacement();
  needs_snapshot_ |= unfinished_.take_loss();
  return cut;
}

// A large snapshot takes long, and the latest writes should not wait for it.
Result<void> BackupKeeper::keep_log_meanwhile(const NodeConfig& node) {
  const std::int64_t now_ms = unix_ms();
  const ClusterStatus status = cluster_.cluster().known_status();
  const auto own = std::ranges::find(status.nodes, node.id, &NodeStatus::id);
  if (status.source != node.id || status.leader != node.id || own == status.nodes.end()) return {};
  const std::int64_t horizon_ms = horizon_.advance(*own, now_ms);
  if (auto kept = keep_log(node, *own, horizon_ms); !kept)
    return kept.error().code == ErrorCode::node_unavailable ? Result<void>() : kept;
  backed_up_to() = log_.closed_end();
  note_kept(horizon_ms);
  return {};
}

}  // namespace quorate
