// Requests that were sent to a leader, until they are answered or given up.
#include <algorithm>
#include <utility>

#include "core/coordinator/coordinator_routing.hpp"
#include "core/wire/transaction_codec.hpp"

namespace quorate {
namespace {

// How often these requests are checked for a new leader and for their deadlines.
constexpr std::int64_t kSweepUs = 10'000;
// How long after its deadline an answer from another process may still arrive.
constexpr std::int64_t kTravelUs = 50'000;
// A leader that is replaced after it has not answered for so long has probably hung.
constexpr std::int64_t kHungLeaderUs = 4'000'000;

Error two_leaders_lost(Outcome outcome) {
  return {.code = ErrorCode::leadership_lost,
          .message =
              "Two leaders in a row failed while they had this request. It may be the cause, so "
              "it was not sent to a third.",
          .outcome = outcome};
}

}  // namespace

// Records a request that is being sent. From now on, sweep_sent() looks after it.
std::uint64_t MultiDbCoordinator::Routing::remember(Sent sent) {
  const std::uint64_t id = options.executor.random();
  sent.sent_us = options.executor.now_us();
  const std::lock_guard lock(sent_mutex);
  sent_calls.emplace(id, std::move(sent));
  if (!std::exchange(sweeping, true)) {
    options.executor.post_at(options.executor.now_us() + kSweepUs,
                             [self = shared_from_this()] { self->sweep_sent(); });
  }
  return id;
}

void MultiDbCoordinator::Routing::send(Sent sent, CallBody body, std::int64_t deadline_us) {
  const NodeId to = sent.to;
  if (auto* write = std::get_if<WriteCall>(&body)) {
    const std::lock_guard lock(sent_mutex);
    write->sent_after_us = leaders_clock.first == sent.term ? leaders_clock.second : 0;
  }
  Call call{.term = sent.term,
            .timeout_us = deadline_us - options.executor.now_us(),
            .body = std::move(body),
            .context = std::visit([](const auto& what) { return what.context; }, sent.what),
            .database = std::visit([](const auto& what) { return what.database; }, sent.what)};
  const std::shared_lock lock(slots_mutex);
  for (const auto& [node_id, slot] : slots) {
    if (slot.node == nullptr || !slot.node->reaches(to)) continue;
    sent.via = node_id;
    call.id = remember(std::move(sent));
    return slot.node->send_call(to, std::move(call));
  }
  // The leader is not reachable any more. sweep_sent() will look for another one.
  remember(std::move(sent));
}

void MultiDbCoordinator::Routing::on_reply(CallReply reply) {
  std::optional<Sent> sent;
  {
    const std::lock_guard lock(sent_mutex);
    auto found = sent_calls.extract(reply.id);
    // The request has been given up.
    if (found.empty()) return;
    sent = std::move(found.mapped());
    if (std::holds_alternative<Submission>(sent->what))
      leaders_clock = std::max(leaders_clock, {sent->term, reply.received_us});
  }
  if (auto* submission = std::get_if<Submission>(&sent->what)) {
    return on_write_reply(std::move(*submission), std::move(reply.answer));
  }
  on_answer(std::get<Request>(std::move(sent->what)), std::move(reply.answer));
}

void MultiDbCoordinator::Routing::on_unreachable(const NodeId& node) {
  try_again_if([&node](const Sent& sent) { return sent.to == node; }, true);
}

void MultiDbCoordinator::Routing::try_again_if(const std::function<bool(const Sent&)>& is_lost,
                                               bool is_leader_lost) {
  std::vector<Sent> lost;
  {
    const std::lock_guard lock(sent_mutex);
    for (auto sent = sent_calls.begin(); sent != sent_calls.end();) {
      const bool is_it = is_lost(sent->second);
      if (is_it) lost.push_back(std::move(sent->second));
      sent = is_it ? sent_calls.erase(sent) : std::next(sent);
    }
  }
  for (Sent& sent : lost) try_again(std::move(sent), is_leader_lost);
}

// A leader usually refuses a request that brings it down (core/writing/culprit_watch.hpp). One that
// is killed for lack of memory cannot, and looks like any other that is killed.
void MultiDbCoordinator::Routing::try_again(Sent sent, bool is_leader_lost) {
  const auto is_second_loss = [&](Term& lost_in_term) {
    if (!is_leader_lost || options.broken == Rule::give_up_after_two_leaders) return false;
    const Term earlier = std::exchange(lost_in_term, sent.term);
    return earlier != 0 && earlier != sent.term;
  };
  if (auto* submission = std::get_if<Submission>(&sent.what)) {
    if (is_second_loss(submission->lost_in_term))
      return submission->done(fail(two_leaders_lost(Outcome::unknown)));
    doubt(*submission);
    return retry(std::move(*submission));
  }
  Request& request = std::get<Request>(sent.what);
  if (std::holds_alternative<QueryCall>(request.body) && is_second_loss(request.lost_in_term))
    return request.done(fail(two_leaders_lost(Outcome::not_applied)));
  request.in_doubt = may_change(request.body);
  later([self = shared_from_this(), request = std::move(request)]() mutable {
    self->route(std::move(request));
  });
}

// In a new term, the former leader may never answer, so the request is sent to the new one. At the
// deadline, the answer is whatever is known by then.
void MultiDbCoordinator::Routing::sweep_sent() {
  const std::int64_t now = options.executor.now_us();
  Term newest = 0;
  {
    const std::shared_lock lock(slots_mutex);
    for (const auto& [id, slot] : slots) {
      if (slot.node == nullptr) continue;
      const Leadership known = slot.node->leadership();
      if (!known.leader.empty()) newest = std::max(newest, known.term);
    }
  }
  const auto deadline_of = [](const Sent& sent) {
    return std::visit([](const auto& what) { return what.deadline_us; }, sent.what);
  };
  std::vector<Sent> stale;
  std::vector<Sent> late;
  {
    const std::lock_guard lock(sent_mutex);
    for (auto sent = sent_calls.begin(); sent != sent_calls.end();) {
      const bool is_late = now >= deadline_of(sent->second) + kTravelUs;
      const bool is_stale = sent->second.term < newest;
      if (is_late) {
        late.push_back(std::move(sent->second));
      } else if (is_stale) {
        stale.push_back(std::move(sent->second));
      }
      sent = is_late || is_stale ? sent_calls.erase(sent) : std::next(sent);
    }
    sweeping = !sent_calls.empty();
    if (sweeping)
      options.executor.post_at(now + kSweepUs, [self = shared_from_this()] { self->sweep_sent(); });
  }
  for (Sent& sent : stale) {
    const bool has_hung = now - sent.sent_us >= kHungLeaderUs;
    try_again(std::move(sent), has_hung);
  }
  for (Sent& sent : late) {
    if (auto* submission = std::get_if<Submission>(&sent.what)) {
      submission->done(fail(unanswered()));
    } else {
      const Request& request = std::get<Request>(sent.what);
      std::get<Request>(sent.what).done(
          std::unexpected(may_change(request.body) ? unanswered() : no_leader()));
    }
  }
}

}  // namespace quorate
