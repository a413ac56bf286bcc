#include "server/backup/writing/backup_keeper.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <ranges>

#include "base/util/unix_time.hpp"
#include "core/storage/backed_up.hpp"
#include "core/storage/file_log_store.hpp"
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
constexpr std::size_t kMaxNamedLosses = 100;

const NodeConfig* find_node(const ClusterConfig& config, const std::string& id) {
  const auto found = std::ranges::find(config.nodes, id, &NodeConfig::id);
  return found == config.nodes.end() || found->witness ? nullptr : &*found;
}

// Returns nullopt unless the status, which was read after `now_ms`, is that of a data node here.
std::optional<LogCutter::Target> target_in(const ClusterStatus& status, const ClusterConfig& config,
                                           std::int64_t now_ms) {
  const NodeConfig* const node = find_node(config, status.source);
  const auto own = std::ranges::find(status.nodes, status.source, &NodeStatus::id);
  if (node == nullptr || own == status.nodes.end()) return std::nullopt;
  const bool is_sound =
      own->state == "running" || own->state == "catching_up" || own->state == "stopped";
  return LogCutter::Target{
      .log_directory = node->log,
      .index = std::max(status.commit_index, is_sound ? own->applied_index : 0),
      .applied = own->applied_index,
      .digest = parse_digest(own->digest),
      .is_sound = is_sound && !own->digest.empty(),
      .now_ms = now_ms};
}

}  // namespace

BackupKeeper::BackupKeeper(RunningCluster& cluster, std::unique_ptr<BackupStore> store,
                           BackupOptions options)
    : cluster_(cluster),
      store_(std::move(store)),
      options_(std::move(options)),
      timeline_(*store_, cluster.config()),
      health_(options_.every),
      check_(options_, cluster.config().nodes.front().database),
      watch_([this](const std::vector<BackupCatalog>& all) { timeline_.announce(all); }),
      writer_(cluster, *store_, timeline_, options_.every),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

BackupKeeper::~BackupKeeper() {
  store_->is_cancelled = true;
}

void BackupKeeper::finish() {
  if (cluster_.databases() == nullptr) return;
  std::unique_lock lock(mutex_);
  is_finishing_ = true;
  wake_.notify_all();
  if (!wake_.wait_for(lock, kFinishTime, [this] { return has_finished_; }) ||
      BackupHealth::is_failing())
    spdlog::warn("the backup lacks the latest writes until a node of this cluster leads again");
}

void BackupKeeper::run(const std::stop_token& stop) {
  if (cluster_.databases() == nullptr) {
    return health_.note_failure(
        {.code = ErrorCode::not_supported, .message = "This database has no snapshots."});
  }
  // Until it is known what the backup has.
  backed_up_to() = 0;
  remove_snapshot_copy(cluster_.config());
  forget_snapshots();
  for (bool is_finishing = false; !is_finishing;) {
    attempt([this] { return keep_up(); });
    is_finishing = pause(stop);
    if (stop.stop_requested()) return;
  }
  // A backup that has just begun may lack only its first manifest.
  if (catalog_ && snapshots_->needs().wanted.empty() && snapshots_->is_awaited(*catalog_))
    attempt([this] { return keep_up(); });
  check_.stop();
  attempt([this] { return keep_last_writes(); });
  const std::lock_guard lock(mutex_);
  has_finished_ = true;
  wake_.notify_all();
}

// Waits for the next round. Returns whether the server is stopping.
bool BackupKeeper::pause(const std::stop_token& stop) {
  const bool is_failing = !catalog_ && health_.has_failed();
  const bool is_waiting = !catalog_ || snapshots_->is_busy() ||
                          (!health_.has_failed() && snapshots_->is_awaited(*catalog_));
  const auto until = std::chrono::steady_clock::now() + options_.every;
  std::unique_lock lock(mutex_);
  if (snapshots_->take_progress() && !is_failing) {
    is_backup_awaited() = false;
    return is_finishing_;
  }
  for (;;) {
    const auto look_at = std::min(until, std::chrono::steady_clock::now() + kKeeperLookTime);
    if (wake_.wait_until(lock, stop, look_at, [this] { return is_finishing_; })) return true;
    if (stop.stop_requested() || look_at == until) return false;
    if (!is_failing && (is_waiting || is_backup_awaited().exchange(false))) return false;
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
  if (timeline_.take_vanished()) health_.note_nothing();
  if (!done)
    health_.note_failure(done.error());
  else if (const std::optional<Error> failure = snapshots_->needs().failure())
    health_.note_failure(*failure);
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
    // A check that fails for the same reason every hour is not helped by more snapshots.
    if (!health_.has_failed_check()) snapshots_->renew();
    const RestoreLosses& losses = check_.losses();
    for (const DatabaseId id : losses.databases) snapshots_->lose(id);
    if (losses.has_log) lose_log();
    if (catalog_) note_kept();
    health_.note_failed_check(result->error());
    if (losses.has_log || !losses.databases.empty())
      spdlog::warn("backup: A new snapshot follows.");
  }
  if (catalog_ && !snapshots_->is_awaited(*catalog_) &&
      (snapshots_->needs().lost.empty() || snapshots_->needs().failure()))
    check_.start_if_due(catalog_->cluster_id, health_.checked_ms());
}

// Adds what a node of this process knows to be committed. It need not be the leader for that.
Result<void> BackupKeeper::keep_rest(const ClusterStatus& status) {
  const auto node = target_in(status, cluster_.config(), unix_ms());
  // A leader that lacks one database has still acknowledged writes to the others.
  if (!node || (!node->is_sound && !catalog_ && status.source != status.leader)) return {};
  if (!catalog_) {
    if (auto opened = open_catalog({.status = status, .log = *node}); !opened || !catalog_)
      return opened;
  }
  if (catalog_->snapshots.empty()) return fail(ErrorCode::not_found, "It has no snapshot yet.");
  return keep_log(*node);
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

Result<void> BackupKeeper::keep_up() {
  const std::int64_t now_ms = unix_ms();
  const ClusterStatus status = cluster_.cluster().known_status();
  const auto node = target_in(status, cluster_.config(), now_ms);
  leads_ = node && status.source == status.leader;
  if (!leads_) {
    if (!status.leader.empty() && find_node(cluster_.config(), status.leader) == nullptr)
      timeline_.note_followed(status.term);
    // If the majority is lost, nobody else will add what this node has decided last.
    const Result<void> kept =
        catalog_ && status.leader.empty() ? keep_rest(status) : Result<void>();
    catalog_.reset();
    forget_snapshots();
    return kept;
  }
  health_.begin();
  // The first leader of a new cluster has nothing to copy yet.
  if (node->index == 0 || (node->is_sound && node->applied == 0)) return {};
  Result<void> kept = catalog_ ? timeline_.check_held() : Result<void>();
  if (!catalog_ || (!kept && kept.error().code == ErrorCode::leadership_lost))
    kept = open_catalog({.status = status, .log = *node, .may_begin = true});
  if (kept && catalog_) {
    // First, because the disk may be full. A store that refuses it still gets the new files.
    const Result<void> removed = remove_expired_files(*store_, *catalog_, options_.keep, now_ms);
    kept = keep_as_leader(*node);
    if (kept) kept = removed;
  }
  check_restore();
  return kept && catalog_ ? snapshots_->needs().store_losses(*store_, *catalog_) : kept;
}

Result<void> BackupKeeper::keep_as_leader(const LogCutter::Target& node) {
  Result<void> kept = catalog_->snapshots.empty() ? begin_log(node, 0) : Result<void>();
  if (!kept) return kept;
  kept = keep_log(node);
  const bool is_unfinished = !kept && kept.error().code == ErrorCode::node_unavailable;
  if (!is_unfinished) unfinished_since_ms_ = 0;
  if (is_unfinished && unfinished_since_ms_ == 0) unfinished_since_ms_ = node.now_ms;
  if (is_unfinished && node.now_ms - unfinished_since_ms_ < kPatienceMs) return {};
  if (is_unfinished || (!kept && kept.error().code == ErrorCode::not_found)) {
    // The backup could not be written for too long, or the log is damaged.
    const Index end = log_.closed_end();
    if (auto begun = begin_log(node, end); !begun) return begun;
    spdlog::warn(
        "backup: the log no longer has everything after index {}, so no moment between that and "
        "index {} can be restored",
        end, log_.closed_end());
    kept = keep_log(node);
  }
  if (kept) kept = snapshots_->take_over(*catalog_);
  if (kept) kept = look_for_damage();
  if (!kept) return kept;
  note_kept();
  const auto is_over = [this, until = std::chrono::steady_clock::now() + options_.every] {
    const std::lock_guard lock(mutex_);
    return store_->is_cancelled || is_finishing_ || is_backup_awaited() || !kept_meanwhile_ ||
           std::chrono::steady_clock::now() >= until;
  };
  unfinished_.forget_abandoned(node.now_ms);
  kept_meanwhile_ = {};
  kept = snapshots_->advance(
      {.files = *catalog_, .node = node, .is_over = is_over, .keep_log = [this] {
         return keep_log_meanwhile();
       }});
  note_kept();
  return kept_meanwhile_ ? kept : kept_meanwhile_;
}

Result<void> BackupKeeper::begin_log(const LogCutter::Target& node, Index after) {
  health_.note_reach(0, 0, {}, 0);
  Result<void> begun = snapshots_->begin_log({.files = *catalog_, .node = node}, after);
  if (begun) go_on_from(catalog_->snapshots.back().index, catalog_->snapshots.back().digest);
  return begun;
}

// Reports which databases can be restored up to the end of the log.
void BackupKeeper::note_kept() {
  const std::map<DatabaseId, Index>& lost = snapshots_->needs().lost;
  std::vector<std::string> names;
  for (const auto& [id, index] : lost | std::views::take(kMaxNamedLosses))
    names.push_back(name_for_backup(*cluster_.databases(), id));
  std::ranges::sort(names);
  health_.note_reach(snapshots_->is_awaited(*catalog_) ? 0 : log_.closed_end(), kept_ms_,
                     std::move(names), lost.size());
}

Result<void> BackupKeeper::look_for_damage() {
  if (snapshots_->is_awaited(*catalog_)) return {};
  const bool is_usable = !snapshots_->needs().lost.contains(catalog_->snapshots.back().database);
  const Result<void> sound = watch_.look(*store_, *catalog_, log_.closed_end(), is_usable);
  if (sound) return look_for_lost_snapshots();
  if (!is_lost(sound.error())) return sound;
  if (auto there = check_files(); !there) return there;
  spdlog::error("backup: {} A new snapshot follows.", sound.error().message);
  ++health_.failures;
  lose_log();
  return {};
}

Result<void> BackupKeeper::look_for_lost_snapshots() {
  const auto lost = watch_.look_at_listed(*store_, *catalog_, snapshots_->listed());
  if (!lost) return fail(lost);
  if (lost->empty()) return {};
  if (auto there = check_files(); !there) return there;
  for (const DatabaseId id : *lost) {
    spdlog::error(
        "backup: The snapshot of the database {} is missing or damaged. A new snapshot follows.",
        name_for_backup(*cluster_.databases(), id));
    snapshots_->lose(id);
  }
  ++health_.failures;
  return {};
}

// The writes that are under way may begin in a lost file.
void BackupKeeper::lose_log() {
  unfinished_ = {};
  unfinished_.resume_at(log_.end());
  snapshots_->lose_log();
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
  if (!former.empty() && former != timeline_.name()) {
    // What was restorable is in another timeline.
    forget_snapshots();
    health_.note_check({});
    health_.note_nothing();
  }
  if (!opened) return fail(opened);
  catalog_ = std::move(*opened);
  if (!catalog_) return {};
  health_.note_timeline(catalog_->cluster_id);
  if (const auto end = catalog_->end()) go_on_from(end->index, end->digest);
  if (!catalog_->checks.empty() && catalog_->checks.back().time_ms > health_.checked_ms())
    health_.note_check(catalog_->checks.back());
  return {};
}

void BackupKeeper::go_on_from(Index end, const Digest& digest) {
  timeline_.note_begun();
  log_.begin_at(end, digest);
  unfinished_.resume_at(end);
}

void BackupKeeper::forget_snapshots() {
  check_.stop();
  // It reports each loss once, and one may not be stored yet.
  unfinished_ = {};
  snapshots_.emplace(SnapshotKeeper::Parts{*store_, *cluster_.databases(), writer_, watch_, log_,
                                           unfinished_, options_});
}

Result<void> BackupKeeper::keep_log(const LogCutter::Target& node) {
  const auto write = [this](const BackupLog& log, std::vector<Entry> entries) -> Result<void> {
    if (auto taken = unfinished_.take(entries, unix_ms()); !taken) return taken;
    std::map<DatabaseId, Index> losses = unfinished_.take_losses();
    if (const Index index = log_.take_mismatch())
      losses[kMainDatabase] = std::max(losses[kMainDatabase], index);
    for (const auto& [id, index] : losses) {
      spdlog::warn(
          "backup: the log alone does not lead the database {} to index {}. A new snapshot "
          "follows.",
          name_for_backup(*cluster_.databases(), id), index);
      snapshots_->lose(id, index);
    }
    // A loss is known before the file is there that causes it.
    if (!losses.empty()) health_.note_reach(0, 0, {}, 0);
    if (auto stored = snapshots_->needs().store_losses(*store_, *catalog_); !stored) return stored;
    const std::string bytes = encode(LogFrame{.entries = std::move(entries)});
    if (auto added = writer_.add_file(*catalog_, name_of(log), bytes); !added) return added;
    catalog_->logs.push_back(log);
    if (log.digest) backed_up_to() = log.last;
    return {};
  };
  Result<void> kept = node.index <= log_.end() ? Result<void>() : check_files();
  if (kept) kept = log_.cut(node, write);
  if (log_.take_replacement()) snapshots_->renew();
  if (!kept) return kept;
  backed_up_to() = log_.closed_end();
  kept_ms_ = node.now_ms;
  return {};
}

// A large snapshot takes long, and the latest writes should not wait for it.
Result<void> BackupKeeper::keep_log_meanwhile() {
  const std::int64_t now_ms = unix_ms();
  const ClusterStatus status = cluster_.cluster().known_status();
  const auto node = target_in(status, cluster_.config(), now_ms);
  if (!kept_meanwhile_ || !node || status.source != status.leader) return kept_meanwhile_;
  const Result<void> kept = keep_log(*node);
  if (kept) note_kept();
  if (!kept && kept.error().code != ErrorCode::node_unavailable) kept_meanwhile_ = kept;
  return kept_meanwhile_;
}

}  // namespace quorate
