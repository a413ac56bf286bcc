#include "core/coordinator/sent_calls.hpp"

#include <algorithm>
#include <utility>
#include <vector>

namespace quorate {
namespace {

// How often the calls are checked for a new leader and for their deadlines.
constexpr std::int64_t kSweepUs = 10'000;
// How long after its deadline an answer from another process may still arrive.
constexpr std::int64_t kTravelUs = 50'000;
// A leader that is replaced after it has not answered for so long has probably hung.
constexpr std::int64_t kHungLeaderUs = 4'000'000;

}  // namespace

bool is_second_loss(Term& lost_in_term, Term term) {
  const Term earlier = std::exchange(lost_in_term, term);
  return earlier != 0 && earlier != term;
}

std::uint64_t SentCalls::remember(SentCall sent) {
  const std::uint64_t id = executor_.random();
  sent.sent_us = executor_.now_us();
  const MutexLock lock(mutex_);
  calls_.emplace(id, std::move(sent));
  if (!std::exchange(is_sweeping_, true)) sweep_later(executor_.now_us());
  return id;
}

void SentCalls::send(SentCall sent, Call call) {
  const NodeId to = sent.to.leader;
  if (auto* write = std::get_if<WriteCall>(&call.body)) {
    sent.is_write = true;
    const MutexLock lock(mutex_);
    write->sent_after_us = leaders_clock_.first == sent.to.term ? leaders_clock_.second : 0;
  }
  call.term = sent.to.term;
  call.timeout_us = sent.deadline_us - executor_.now_us();
  const bool is_sent = nodes_->with_any([&](Node& node) {
    if (!node.reaches(to)) return false;
    sent.via = node.id();
    call.id = remember(std::move(sent));
    node.send_call(to, std::move(call));
    return true;
  });
  // The leader is not reachable any more. sweep() will notice another one.
  if (!is_sent) remember(std::move(sent));
}

void SentCalls::on_reply(CallReply reply) {
  MutexLock lock(mutex_);
  const auto found = calls_.extract(reply.id);
  // The call has been given up.
  if (found.empty()) return;
  SentCall& sent = found.mapped();
  if (sent.is_write) leaders_clock_ = std::max(leaders_clock_, {sent.to.term, reply.received_us});
  lock.unlock();
  sent.done(CallEnd::answered, std::move(reply.answer));
}

void SentCalls::end_if(const std::function<bool(const SentCall&)>& is_lost, CallEnd end) {
  std::vector<SentCall> lost;
  MutexLock lock(mutex_);
  for (auto sent = calls_.begin(); sent != calls_.end();) {
    const bool is_it = is_lost(sent->second);
    if (is_it) lost.push_back(std::move(sent->second));
    sent = is_it ? calls_.erase(sent) : std::next(sent);
  }
  lock.unlock();
  for (SentCall& sent : lost) sent.done(end, {});
}

void SentCalls::sweep_later(std::int64_t now_us) {
  executor_.post_at(now_us + kSweepUs, [self = shared_from_this()] { self->sweep(); });
}

// In a new term, the former leader may never answer, so the call is lost.
void SentCalls::sweep() {
  const std::int64_t now = executor_.now_us();
  Term newest = 0;
  nodes_->with_any([&newest](const Node& node) {
    const Leadership known = node.leadership();
    if (!known.leader.empty()) newest = std::max(newest, known.term);
    return false;
  });
  std::vector<SentCall> stale;
  std::vector<SentCall> late;
  MutexLock lock(mutex_);
  for (auto sent = calls_.begin(); sent != calls_.end();) {
    const bool is_late = now >= sent->second.deadline_us + kTravelUs;
    const bool has_ended = is_late || sent->second.to.term < newest;
    if (has_ended) (is_late ? late : stale).push_back(std::move(sent->second));
    sent = has_ended ? calls_.erase(sent) : std::next(sent);
  }
  is_sweeping_ = !calls_.empty();
  if (is_sweeping_) sweep_later(now);
  lock.unlock();
  for (SentCall& sent : stale)
    sent.done(now - sent.sent_us >= kHungLeaderUs ? CallEnd::leader_lost : CallEnd::lost, {});
  for (SentCall& sent : late) sent.done(CallEnd::late, {});
}

}  // namespace quorate
