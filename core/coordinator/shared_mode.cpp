#include "core/coordinator/shared_mode.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/util/backoff.hpp"

namespace quorate {
namespace {

// How far a standby may fall behind before writes are refused for its sake.
constexpr std::chrono::seconds kMostStandbyLag{1};
// Between two looks at the standbys.
constexpr Backoff<std::chrono::microseconds> kStandbyBackoff{
    .first = std::chrono::microseconds(250), .longest = std::chrono::microseconds(50'000)};
constexpr std::chrono::milliseconds kPromptPause{20};
// Standbys report most commits by themselves, within this time.
constexpr std::chrono::milliseconds kReportTime{5};

std::uint64_t reached(const Standby& standby, ConsistencyMode mode) {
  return mode == ConsistencyMode::dual_write ? standby.applied : standby.stored;
}

// Whether a standby may have applied more than it has reported.
bool may_be_ahead(ConsistencyMode mode, const Replication& replication, std::uint64_t index) {
  return std::ranges::any_of(replication.standbys, [&](const Standby& standby) {
    return standby.stored >= index && reached(standby, mode) < index;
  });
}

std::string listed(const std::vector<std::string>& names) {
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ", ") + name;
  return list;
}

// Sleeps longer each time, but not past the deadline.
class StandbyWait {
 public:
  explicit StandbyWait(SharedMode::Clock::time_point latest) : latest_(latest) {}

  // Returns false if the time is up.
  bool pause() {
    if (SharedMode::Clock::now() + pause_ >= latest_) return false;
    std::this_thread::sleep_for(pause_);
    pause_ = kStandbyBackoff.after(pause_);
    return true;
  }

 private:
  const SharedMode::Clock::time_point latest_;
  std::chrono::microseconds pause_ = kStandbyBackoff.first;
};

}  // namespace

SharedMode::SharedMode(ConsistencyMode mode, std::size_t servers,
                       std::unique_ptr<ReplicationView> view)
    : mode_(mode),
      is_counted_by_uri_(servers == 0),
      servers_(is_counted_by_uri_ ? view->named_servers() : servers),
      view_(std::move(view)) {}

Result<void> SharedMode::check_setup() {
  const Result<Look> seen = look(Clock::now());
  if (!seen) return fail(seen);
  const Replication& replication = seen->replication;
  const std::size_t running = replication.standbys.size() + 1;
  if (is_counted_by_uri_ && running > servers_) {
    return fail(ErrorCode::malformed_request,
                "The database has " + std::to_string(running) + " servers, but --db names " +
                    std::to_string(servers_) +
                    ", so --mode would not notice a missing one. Name them all, or give their "
                    "number with --db-servers.");
  }
  // A manager such as Patroni takes missing standbys out of the settings.
  if (replication.missing_setting.empty() || running <= servers_ / 2) return {};
  return fail(ErrorCode::node_unavailable, replication.missing_setting);
}

Result<void> SharedMode::admit(ConsistencyMode mode, Clock::time_point since,
                               Clock::time_point latest) {
  for (StandbyWait wait(latest);; since = Clock::now()) {
    const Result<Look> seen = look(since);
    if (!seen) return fail(ErrorCode::node_unavailable, seen.error().message);
    const Replication& replication = seen->replication;
    std::string why = find_shortfall(mode, *seen, seen->due);
    if (why.empty()) why = replication.obstacle;
    if (!replication.missing_setting.empty())
      why += (why.empty() ? "" : " ") + replication.missing_setting;
    if (why.empty()) return {};
    if (may_be_ahead(mode, replication, seen->due)) prompt();
    if (!wait.pause()) return fail(ErrorCode::node_unavailable, std::move(why));
  }
}

Result<WriteNodes> SharedMode::confirm(ConsistencyMode mode, Position position,
                                       Clock::time_point latest) {
  const Clock::time_point began = Clock::now();
  StandbyWait wait(latest);
  std::string why;
  do {
    const Result<Look> seen = look(Clock::now());
    if (!seen) {
      why = seen.error().message;
      continue;
    }
    const Replication& replication = seen->replication;
    // The same index means something else in the log of another leader.
    if (replication.position.term != position.term) {
      why = "Another server has become the leader.";
      break;
    }
    why = find_shortfall(mode, *seen, position.index);
    if (why.empty()) {
      WriteNodes nodes{.committed = {replication.leader}, .pending = seen->missing};
      for (const Standby& standby : replication.standbys) {
        const bool has_it = reached(standby, mode) >= position.index;
        (has_it ? nodes.committed : nodes.pending).push_back(standby.name);
      }
      return nodes;
    }
    if (Clock::now() > began + kReportTime && may_be_ahead(mode, replication, position.index))
      prompt();
  } while (wait.pause());
  return fail(ErrorCode::node_unavailable,
              "The standbys have not confirmed the outcome of the transaction. " + why,
              Outcome::unknown);
}

std::vector<std::string> SharedMode::find_missing() {
  const Result<Look> seen = look(Clock::now());
  return seen ? seen->missing : std::vector<std::string>();
}

std::string SharedMode::find_shortfall(ConsistencyMode mode, const Look& seen,
                                       std::uint64_t index) const {
  const std::vector<Standby>& standbys = seen.replication.standbys;
  std::vector<std::string> behind;
  for (const Standby& standby : standbys) {
    if (reached(standby, mode) < index) behind.push_back(standby.name);
  }
  const bool needs_all = mode == ConsistencyMode::dual_write;
  const std::size_t needed = needs_all ? std::max(servers_ - 1, standbys.size()) : servers_ / 2;
  if (standbys.size() - behind.size() >= needed) return "";
  std::string why = std::string(to_string(mode)) + " needs " + std::to_string(needed + 1) +
                    " of the " + std::to_string(std::max(servers_, needed + 1)) + " servers.";
  if (!seen.missing.empty()) why += " Missing: " + listed(seen.missing) + '.';
  if (!behind.empty()) why += " Behind: " + listed(behind) + '.';
  return why;
}

Result<SharedMode::Look> SharedMode::look(Clock::time_point since) {
  const std::lock_guard lock(mutex_);
  if (looked_ >= since) return last_;
  looked_ = Clock::now();
  Result<Replication> replication = view_->look(servers_ / 2);
  if (replication) return last_ = note(std::move(*replication));
  // Those that have waited for this look do not wait for the same failure again.
  looked_ = Clock::now();
  return last_ = fail(replication);
}

SharedMode::Look SharedMode::note(Replication replication) {
  const Position position = replication.position;
  const bool is_same_log = position.term == next_due_.term && position.index >= next_due_.index;
  if (!is_same_log || looked_ >= next_due_seen_ + kMostStandbyLag) {
    due_ = is_same_log ? next_due_.index : 0;
    next_due_ = position;
    next_due_seen_ = Clock::now();
  }
  // One of the known standbys is the leader now.
  if (!is_same_log) known_names_.clear();

  std::vector<std::string> names;
  names.reserve(servers_);
  for (const Standby& standby : replication.standbys) names.push_back(standby.name);
  std::vector<std::string> missing;
  for (const std::string& name : known_names_) {
    if (names.size() + 1 >= servers_ || std::ranges::find(names, name) != names.end()) continue;
    names.push_back(name);
    missing.push_back(name);
  }
  for (std::size_t number = names.size() + 1; number < servers_; ++number)
    missing.push_back("standby-" + std::to_string(number));
  known_names_ = std::move(names);
  return {.replication = std::move(replication), .due = due_, .missing = std::move(missing)};
}

void SharedMode::prompt() {
  const std::lock_guard lock(mutex_);
  if (Clock::now() < prompted_ + kPromptPause) return;
  view_->prompt();
  prompted_ = Clock::now();
}

}  // namespace quorate
