#include "core/lanes/lane_opener.hpp"

namespace quorate {

void LaneOpener::run() {
  check(runtime_.role().open_files(opened_));
}

void LaneOpener::check(Result<void> done) {
  if (done) done = install_snapshot();
  if (!done) return finish(std::move(done));

  EntryRange missing = engine().missing_entries();
  opened_.repair_reason = reason_to_distrust(missing);
  if (opened_.repairs() || missing.empty()) return finish({});
  missing.after = std::max(missing.after, opened_.start.log_base);
  replay_.emplace(engine(), id());
  replay(missing);
}

Result<void> LaneOpener::install_snapshot() {
  ReplicaOptions& replica = opened_.replica;
  const Result<bool> restored = restore_completed(replica);
  if (!restored && restored.error().code != ErrorCode::corrupt) return fail(restored);
  replica.repair |= !restored;
  if (!restored.value_or(false)) return {};
  replica.repair = false;
  replica.copied_at = engine().get_version().index;
  return replica.snapshots->remove_completed();
}

std::string LaneOpener::reason_to_distrust(EntryRange missing) {
  const Position stored = engine().get_version();
  const Index lowest = missing.empty() ? stored.index : std::min(stored.index, missing.after);
  const Position required = runtime_.role().required_of(opened_);
  const bool is_older =
      lowest < required.index && services_.node.keeps(Rule::notice_older_database);
  const bool is_foreign =
      (required.term != 0 && stored.index == required.index && stored != required) ||
      !services_.catalog.allows(id(), stored);
  opened_.start.fits_log = !is_older && !is_foreign;
  if (is_foreign) return "Its copy has changes that are not in the log.";
  if (is_older && stored == opened_.record.created) return "This node has no copy of it.";
  if (is_older) {
    return "Its copy is at index " + std::to_string(lowest) + ", but was at " +
           std::to_string(required.index) + " before.";
  }
  if (opened_.replica.repair) return "Its copy is not trusted.";
  if (!missing.empty()) return {};
  const Result<void> health = engine().check_health();
  return health || !is_fault_of_files(health.error()) ? "" : health.error().message;
}

void LaneOpener::replay(EntryRange missing) {
  if (missing.empty()) return finish({});
  auto take = [this, missing](const Result<std::vector<Entry>>& entries) {
    if (!entries) return finish(fail(ErrorCode::quarantined, entries.error().message));
    for (const Entry& entry : *entries) {
      if (auto added = replay_->add(entry); !added) return finish(std::move(added));
    }
    replay({.after = entries->back().index, .last = missing.last});
  };
  runtime_.read_some(missing.after + 1, missing.last, [this, take](auto entries) {
    runtime_.node().post([take, entries = std::move(entries)] { take(entries); });
  });
}

void LaneOpener::finish(Result<void> result) {
  const bool has_replayed = replay_.has_value();
  replay_.reset();
  if (has_replayed && result && !engine().missing_entries().empty())
    result = fail(ErrorCode::quarantined, "The log does not lead to its copy.");
  if (has_replayed && !result && is_fault_of_files(result.error())) {
    opened_.repair_reason = result.error().message;
    result = {};
  }
  if (result && !opened_.repairs()) opened_.start.applied = engine().get_version();
  Result<OpenedLane> opened = result ? Result<OpenedLane>(std::move(opened_)) : fail(result);
  // The files must be closed before anybody may open them again.
  opened_.replica = {};
  runtime_.node().post(
      [done = std::move(done_), opened = std::move(opened)]() mutable { done(std::move(opened)); });
}

}  // namespace quorate
