#include "core/lanes/log_anchor.hpp"

#include <algorithm>

namespace quorate {
namespace {

// The node takes a writer that is silent for much longer for a disk that hangs.
constexpr std::int64_t kAnchorSleepUs = 25'000;

}  // namespace

LogAnchor::LogAnchor(const LaneServices& services)
    : LaneRole(services,
               {.pool = services.writer, .timers = services.writer, .sleep_us = kAnchorSleepUs}) {}

LogAnchor::Status LogAnchor::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

// The catalog has an entry before the log counts as delivered up to it, so this order misses none.
void LogAnchor::pass_others() {
  const Position delivered = services().delivered.position();
  const Index last = services().catalog.last_of(kMainDatabase);
  const std::lock_guard lock(mutex_);
  if (status_.state == NodeState::running && !status_.awaits_space && status_.applied.index >= last)
    status_.applied = std::max(status_.applied, delivered);
}

void LogAnchor::move_on() {
  needs_entry_from_ = services().delivered.index();
  needs_flush_ = true;
}

Result<void> LogAnchor::open_files(OpenedLane& opened) {
  opened.start.log_base = services().consensus.view().base;
  opened.replica.writer_cpu_us = services().writer_cpu_us;
  {
    const std::lock_guard lock(mutex_);
    status_ = {.state = status_.state, .detail = status_.detail, .durable = opened.start.log_base};
  }
  return services().main_files.open(opened.replica);
}

void LogAnchor::on_opened(const OpenedLane& opened) {
  if (opened.replica.repair || !opened.repairs())
    services().main_files.distrust(opened.repair_reason);
  // Subscribers and backups learn of a new content with the next entry.
  needs_entry_from_ = std::max(opened.start.applied, opened.record.last).index + 1;
}

// A node that delivers nothing does not know the last entry, but the leader has committed it.
std::optional<Index> LogAnchor::repair_from(const DatabaseRecord& record) {
  const ConsensusView view = services().consensus.view();
  if (!services().is_active && heard_commit_ == 0) heard_commit_ = view.leader_commit;
  if (view.leadership.leader.empty() || (!services().is_active && heard_commit_ == 0))
    return std::nullopt;
  return std::max({view.base, heard_commit_, services().catalog.last_of(record.info.id)});
}

void LogAnchor::report(const NodeRuntime& /*node*/, const LaneParts& lane) {
  on_change(lane);
  services().listener.report_progress();
}

void LogAnchor::on_change(const LaneParts& lane) {
  if (!lane.health.is_up()) return;
  const Replica& replica = lane.replica;
  const std::lock_guard lock(mutex_);
  if (replica.durable() > status_.durable && status_.applied.index != 0) services().listener.wake();
  status_ = {.applied = std::max(status_.applied, lane.cluster.applied),
             .digest = replica.digest(),
             .state = lane.health.state(),
             .detail = lane.health.detail(),
             .doubt = replica.doubt(),
             .own_index = replica.own_index(),
             .stored_index = replica.stored_index(),
             .durable = replica.durable(),
             .log_needed_from = replica.log_needed_from(),
             .fetches_snapshot = replica.fetches_snapshot() && lane.health.is_running(),
             .awaits_space = lane.disks.awaits_space()};
}

void LogAnchor::on_applied(const LaneParts& lane) {
  Replica& replica = lane.replica;
  if (!lane.health.is_running()) return;
  // The receiver gets any damage in what has no checksums. Other databases wait for the next
  // comparison, because a new node fetches thousands.
  if (replica.has_begun_snapshot()) {
    replica.doubt_copies();
    on_change(lane);
  }
  // A write in the queue would cut short the one that is running, whose entry serves as well.
  // A silent holder of the write lock loses it, as to any other write.
  if (lane.cluster.leads && replica.own_index() < needs_entry_from_ && replica.has_no_writes() &&
      services().node.now_us() >= replica.busy_until_us().value_or(0)) {
    needs_entry_from_ = 0;
    replica.submit_noop();
  }
  const bool flushes = needs_flush_ && replica.stored_index() > replica.durable();
  if (!flushes && !needs_checkpoint_ && !replica.is_checkpoint_due()) return;
  needs_checkpoint_ = false;
  if (flushes) needs_flush_ = false;
  replica.checkpoint(flushes);
  on_change(lane);
}

// A disk that fails is the log's too. A snapshot from beyond the log replaces it, and a node that
// delivers nothing takes the cluster's state from its new copy.
bool LogAnchor::needs_node_reopened(const LaneParts& lane) const {
  return lane.health.state() == NodeState::failed || !services().is_active ||
         !services().main_files.open ||
         lane.replica.received_index() > services().consensus.view().commit;
}

void LogAnchor::on_down(NodeState state, const Error& why, bool is_repeated) {
  const bool is_damaged = state == NodeState::quarantined;
  {
    const std::lock_guard lock(mutex_);
    status_.state = is_damaged && is_repeated ? NodeState::failed : state;
    status_.detail = why.message;
    if (is_damaged && is_repeated) {
      status_.detail +=
          " It was repaired, and failed again in the same way. If no node can apply an entry, "
          "`quorate recover --without-log` continues without it and those after it.";
    }
  }
  if (state != NodeState::failed) services().main_files.distrust(is_damaged ? why.message : "");
  services().listener.report_progress();
}

}  // namespace quorate
