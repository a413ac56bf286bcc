#include "server/door/log_agreement.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <utility>

#include "core/node/node.hpp"
#include "server/door/sql/sql_entries.hpp"

namespace quorate::door {
namespace {

constexpr std::chrono::minutes kMaxLogWait{1};
constexpr std::chrono::milliseconds kLogLookPause{100};

}  // namespace

Result<bool> LogAgreement::advance() {
  std::unique_lock lock(mutex_);
  if (failure_) return fail(*failure_);
  const std::optional<SnapshotOffer> offer = std::exchange(offer_, std::nullopt);
  const Term committed_term = committed_.term;
  lock.unlock();
  if (offer) {
    // The log continues where the leader's begins, as that of a witness does.
    stop();
    if (auto done = options_.log.install(offer->base, offer->membership); !done) return fail(done);
  }
  if (driver_ == nullptr) {
    if (auto started = start(); !started) return fail(started);
  }
  // A node knows of a leader only if that one has run since the upgrade began.
  const Leadership leadership = driver_->leadership();
  if (!leadership.leader.empty() && leadership.term == committed_term) is_agreed_ = true;
  return is_agreed_;
}

Index LogAgreement::commit() const {
  const std::lock_guard lock(mutex_);
  return committed_.index;
}

// A driver that has stopped never answers.
template <typename Answer>
Result<std::optional<Answer>> LogAgreement::ask_driver(const auto& start) const {
  const auto promise = std::make_shared<std::promise<Answer>>();
  std::future<Answer> answer = promise->get_future();
  start([promise](Answer given) { promise->set_value(std::move(given)); });
  const auto end = std::chrono::steady_clock::now() + kMaxLogWait;
  while (answer.wait_for(kLogLookPause) != std::future_status::ready) {
    const std::lock_guard lock(mutex_);
    if (offer_ || failure_) return std::nullopt;
    if (std::chrono::steady_clock::now() > end)
      return fail(ErrorCode::io_error, "its log does not respond");
  }
  return answer.get();
}

Result<std::vector<Entry>> LogAgreement::read(Index first, Index last) {
  auto entries = ask_driver<Result<std::vector<Entry>>>(
      [&](auto done) { driver_->read_some(first, last, std::move(done)); });
  if (!entries) return fail(entries);
  return std::move(*entries).value_or(std::vector<Entry>());
}

Result<std::optional<Index>> LogAgreement::propose(Term term, EntryKind kind, std::string payload) {
  const auto bytes = std::make_shared<const std::string>(std::move(payload));
  const auto answer = ask_driver<ProposalAnswer>([&](auto done) {
    driver_->propose({.term = term, .kind = kind, .payload = bytes, .is_awaited = true},
                     std::move(done));
  });
  if (!answer) return fail(answer);
  const std::optional<ProposalAnswer>& given = *answer;
  if (!given || given->refusal != Refusal::none) return std::nullopt;
  return given->position.index;
}

void LogAgreement::send(const NodeId& to, ContentReport report) const {
  options_.transport.send(
      {.from = id(), .to = to, .body = std::move(report), .instance = instance_});
}

std::map<NodeId, ContentReport> LogAgreement::reports() const {
  const std::lock_guard lock(mutex_);
  return reports_;
}

std::optional<Index> LogAgreement::last_to_apply() const {
  if (!options_.applied) return std::nullopt;
  const std::lock_guard lock(mutex_);
  return std::max(last_former_, options_.applied->index);
}

Result<void> LogAgreement::start() {
  auto stored = options_.log.load();
  if (!stored) return fail(stored);
  if (options_.applied && options_.applied->index < stored->base.index) options_.applied.reset();
  const Position applied = options_.applied.value_or(stored->base);
  committed_ = applied;
  instance_ = stored->instance;
  executor_ = std::make_unique<ThreadExecutor>("upgrade-raft");
  const ClusterConfig& config = options_.config;
  driver_ = std::make_unique<ConsensusDriver>(
      ConsensusDriver::Options{
          .raft = raft_config(options_.id, stored->instance, config.timing, config.limits, {}),
          .executor = *executor_,
          .transport = options_.transport,
          .log = options_.log,
          .listener = *this,
          .applied = applied.index},
      std::move(*stored));
  options_.transport.attach(options_.id, *this);
  driver_->start();
  return {};
}

void LogAgreement::stop() {
  if (driver_ == nullptr) return;
  options_.transport.detach(options_.id);
  driver_->stop();
  executor_->stop();
  driver_.reset();
}

void LogAgreement::on_committed(Committed committed) {
  const std::lock_guard lock(mutex_);
  for (const Entry& entry : committed.entries) {
    if (is_outdated(entry)) last_former_ = entry.index;
  }
  committed_ = committed.entries.back().position();
}

void LogAgreement::on_log_failure(Error error) {
  const std::lock_guard lock(mutex_);
  failure_ = std::move(error);
}

void LogAgreement::on_snapshot_wanted(NodeId, SnapshotOffer offer) {
  driver_->stop();
  const std::lock_guard lock(mutex_);
  offer_ = std::move(offer);
}

void LogAgreement::receive(Message message) {
  if (auto* raft = std::get_if<RaftBody>(&message.body))
    driver_->receive(std::move(message.from), message.instance, std::move(*raft));
  if (auto* report = std::get_if<ContentReport>(&message.body)) {
    const std::lock_guard lock(mutex_);
    reports_.insert_or_assign(message.from, std::move(*report));
  }
}

}  // namespace quorate::door
