#include "server/door/stages.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <list>
#include <thread>

#include "server/door/passage.hpp"

namespace quorate::door {
namespace {

constexpr std::chrono::minutes kMaxDoorWait{10};
constexpr std::chrono::milliseconds kDoorPause{2};
constexpr std::chrono::seconds kFirstReminder{4};
constexpr std::chrono::seconds kReminder{30};
// A leader stays for so many heartbeats, which tell the followers what is committed.
constexpr int kLastHeartbeats = 3;

LogAgreement::Options agreement_of(const Arrival& node, const StageOptions& options,
                                   std::optional<Position> applied) {
  return {.id = node.stored.config.id,
          .config = options.config,
          .log = *node.log,
          .transport = options.transport,
          .applied = applied};
}

std::unexpected<Error> failure_of(const NodeConfig& node, const Error& error) {
  return fail(error.code,
              "node " + node.id + " (" + node.database + ") cannot be upgraded: " + error.message);
}

// As wait_at_door(), while the shared witness votes.
Result<void> run_stage(const std::function<Result<Progress>()>& look, const StageOptions& options) {
  std::optional<LogAgreement> witness;
  if (options.shared_witness != nullptr) {
    witness.emplace(LogAgreement::Options{.id = NodeId(kSharedWitnessId),
                                          .config = options.config,
                                          .log = *options.shared_witness,
                                          .transport = options.transport,
                                          .applied = std::nullopt});
  }
  const auto look_with_witness = [&]() -> Result<Progress> {
    const Result<bool> voted = witness ? witness->advance() : false;
    return voted ? look() : fail(voted);
  };
  if (auto done = wait_at_door(look_with_witness, options.is_stopping); !done) return done;
  std::this_thread::sleep_for(kLastHeartbeats * options.config.timing.heartbeat);
  return {};
}

Result<void> apply_sql_logs(std::vector<Arrival>& arrivals, const StageOptions& options) {
  std::list<LogAgreement> agreements;
  for (Arrival& node : arrivals) {
    if (auto begun = node.of_sql ? node.of_sql->begin(*node.log) : Result<void>(); !begun)
      return begun;
    agreements.emplace_back(
        agreement_of(node, options, node.of_sql ? node.of_sql->applied() : std::nullopt));
  }
  const auto look = [&]() -> Result<Progress> {
    Progress progress = Progress::done;
    for (LogAgreement& agreement : agreements) {
      const Result<bool> is_agreed = agreement.advance();
      if (!is_agreed) return fail(is_agreed);
      if (!*is_agreed) progress = Progress::lacks_nodes;
    }
    return progress;
  };
  if (auto agreed = run_stage(look, options); !agreed) return agreed;
  std::vector<std::optional<Index>> lasts;
  for (const LogAgreement& agreement : agreements) lasts.push_back(agreement.last_to_apply());
  agreements.clear();
  for (std::size_t i = 0; i < arrivals.size(); ++i) {
    std::optional<FormerNode>& of_sql = arrivals[i].of_sql;
    if (auto finished = of_sql ? of_sql->finish(lasts[i]) : Result<void>(); !finished)
      return finished;
  }
  return {};
}

}  // namespace

Result<void> pass_stages(std::vector<Arrival>& arrivals, const StageOptions& options) {
  if (std::ranges::any_of(arrivals, [](const Arrival& node) { return node.of_sql.has_value(); })) {
    if (auto applied = apply_sql_logs(arrivals, options); !applied) return applied;
  }
  std::list<Passage> passages;
  for (const Arrival& node : arrivals) {
    Result<OwnCopy> copy = OwnCopy::open(node.stored, *node.log);
    if (!copy) return failure_of(node.stored.config, copy.error());
    const std::optional<Position> applied = copy->applied();
    passages.emplace_back(node.stored.config, std::move(*copy),
                          agreement_of(node, options, applied));
  }
  const auto look = [&]() -> Result<Progress> {
    Progress progress = Progress::done;
    for (Passage& passage : passages) {
      const Result<bool> is_done = passage.advance();
      if (!is_done) return failure_of(passage.node(), is_done.error());
      if (*is_done) continue;
      progress =
          std::min(progress, passage.is_under_way() ? Progress::under_way : Progress::lacks_nodes);
    }
    return progress;
  };
  if (auto passed = run_stage(look, options); !passed) return passed;
  for (Passage& passage : passages) {
    if (auto finished = passage.finish(); !finished)
      return failure_of(passage.node(), finished.error());
    spdlog::info("node {} is upgraded", passage.node().id);
  }
  return {};
}

Result<void> wait_at_door(const std::function<Result<Progress>()>& look,
                          const StopCheck& is_stopping) {
  using Clock = std::chrono::steady_clock;
  const std::string needed =
      "the upgrade needs a majority of the nodes with this release, and a usable copy among "
      "them. " +
      std::string(kWaysToUpgrade);
  Clock::time_point lacking_since = Clock::now();
  Clock::duration reminder = kFirstReminder;
  while (true) {
    const Result<Progress> progress = look();
    if (!progress) return fail(progress);
    if (*progress == Progress::done) return {};
    if (is_stopping())
      return fail(ErrorCode::shutting_down, "stopped; the upgrade continues at the next start");
    if (*progress == Progress::under_way) lacking_since = Clock::now();
    const Clock::duration lacked = Clock::now() - lacking_since;
    if (lacked > kMaxDoorWait) return fail(ErrorCode::no_leader, needed);
    if (lacked > reminder) {
      spdlog::warn("waiting: {}", needed);
      reminder += kReminder;
    }
    std::this_thread::sleep_for(kDoorPause);
  }
}

}  // namespace quorate::door
