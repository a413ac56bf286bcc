#include "server/door/log_agreement.hpp"

#include <algorithm>
#include <utility>

#include "core/node/node.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate::door {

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
  return is_agreed_ || !options_.applied;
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
  executor_ = std::make_unique<ThreadExecutor>("upgrade-raft");
  const ClusterConfig& config = options_.config;
  driver_ = std::make_unique<ConsensusDriver>(
      ConsensusDriver::Options{
          .raft = raft_config(options_.id, stored->instance, config.timing, config.limits, {}),
          .executor = *executor_,
          .transport = options_.transport,
          .log = options_.log,
          .listener = *this,
          .applied = applied.index,
          .delivers = options_.applied.has_value()},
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
}

}  // namespace quorate::door
