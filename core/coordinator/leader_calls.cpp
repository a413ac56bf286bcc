#include "core/coordinator/leader_calls.hpp"

#include <limits>
#include <utility>

#include "core/coordinator/leader_errors.hpp"

namespace quorate {
namespace {

// Whether a leader that does not answer such a call may have changed something.
bool may_change(const CallBody& body) {
  return std::holds_alternative<ModeCall>(body) || std::holds_alternative<TransferCall>(body) ||
         std::holds_alternative<MemberCall>(body) || std::holds_alternative<RestoreCall>(body) ||
         std::holds_alternative<AccountsCall>(body) || std::holds_alternative<CatalogCall>(body) ||
         std::holds_alternative<SettingsCall>(body);
}

}  // namespace

void LeaderCalls::ask(Request request) {
  if (outstanding_.fetch_add(1) >= routing_.limits.waiting_reads) {
    --outstanding_;
    return request.done(
        fail(ErrorCode::overloaded, "Too many requests are waiting. Retry shortly."));
  }
  request.done = [self = shared_from_this(),
                  done = std::move(request.done)](Result<CallResponse> answer) mutable {
    --self->outstanding_;
    done(std::move(answer));
  };
  route(std::move(request));
}

void LeaderCalls::route(Request request) {
  const std::int64_t deadline_us = request.deadline_us;
  const auto make_call = [&request] {
    return Call{.body = request.body, .context = request.context, .database = request.database};
  };
  const bool is_asked = routing_.nodes->with_leader([&](DbNode& leader) {
    Call call = make_call();
    call.timeout_us = deadline_us - routing_.executor.now_us();
    // A node that goes down may never answer; the request then ends at its deadline. A newer term
    // is no reason to retry, because the node may be about to report what caused it (a leadership
    // transfer).
    const std::uint64_t id = routing_.sent->remember(track(
        std::move(request), {.term = std::numeric_limits<Term>::max(), .leader = leader.id()}));
    leader.serve(std::move(call), [sent = routing_.sent, id](Result<CallResponse> answer) {
      sent->on_reply({.id = id, .answer = std::move(answer)});
    });
  });
  if (is_asked) return;
  if (auto leader = routing_.nodes->remote_leader();
      leader && routing_.executor.now_us() < deadline_us) {
    Call call = make_call();
    return routing_.sent->send(track(std::move(request), std::move(*leader)), std::move(call));
  }
  if (!routing_.wait->may_wait_until(deadline_us))
    return request.done(fail(routing_.wait->leaderless(request.in_doubt)));
  routing_.wait->wait_for_leader(
      deadline_us, [self = shared_from_this(), request = std::move(request)]() mutable {
        self->route(std::move(request));
      });
}

void LeaderCalls::retry(Request request) {
  routing_.wait->later([self = shared_from_this(), request = std::move(request)]() mutable {
    self->route(std::move(request));
  });
}

SentCall LeaderCalls::track(Request request, Leadership leader) {
  SentCall sent{.to = std::move(leader), .deadline_us = request.deadline_us, .done = {}};
  sent.done = [self = shared_from_this(), request = std::move(request), term = sent.to.term](
                  CallEnd end, Result<CallResponse> answer) mutable {
    self->on_end(std::move(request), term, end, std::move(answer));
  };
  return sent;
}

void LeaderCalls::on_end(Request request, Term term, CallEnd end, Result<CallResponse> answer) {
  if (end == CallEnd::answered) return on_answer(std::move(request), std::move(answer));
  if (end == CallEnd::late)
    return request.done(fail(may_change(request.body) ? unanswered() : no_leader()));
  if (end == CallEnd::leader_lost && routing_.broken != Rule::give_up_after_two_leaders &&
      std::holds_alternative<QueryCall>(request.body) && is_second_loss(request.lost_in_term, term))
    return request.done(fail(two_leaders_lost(Outcome::not_applied)));
  request.in_doubt = may_change(request.body);
  retry(std::move(request));
}

void LeaderCalls::on_answer(Request request, Result<CallResponse> answer) {
  const bool time_left = routing_.executor.now_us() < request.deadline_us;
  if (!answer && answer.error().outcome == Outcome::unknown)
    request.in_doubt = may_change(request.body);
  // The earlier attempt has removed it.
  const auto* const member = std::get_if<MemberCall>(&request.body);
  if (!answer && request.in_doubt && member != nullptr && member->remove &&
      answer.error().code == ErrorCode::not_found)
    answer = IndexAnswer{.index = routing_.nodes->known_commit()};
  if (!answer && request.in_doubt && !is_conclusive(answer.error().code)) {
    if (!time_left) return request.done(fail(unanswered()));
    answer.error().outcome = Outcome::unknown;
  }
  // A leader that has met a wrong page makes way for another.
  const bool needs_other_leader =
      !answer && (is_no_leader(answer.error()) ||
                  (must_read_again(answer.error()) && !may_change(request.body)));
  if (!needs_other_leader || !time_left) return request.done(std::move(answer));
  retry(std::move(request));
}

}  // namespace quorate
