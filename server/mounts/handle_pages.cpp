// POST /v1/pages and /v1/pages/query
#include <chrono>
#include <utility>

#include "core/commands/page_command.hpp"
#include "core/data/commit_key.hpp"
#include "core/data/write_lock_steps.hpp"
#include "protocol/pages/mount_rules.hpp"
#include "protocol/pages/page_query.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/write_lock_client.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/mounts/mount_requests.hpp"

namespace quorate {
namespace {

// A mount sends a commit again for much less than this.
constexpr std::chrono::minutes kPageKeyRetention{10};
// A commit of many gigabytes may take longer than any SQL is allowed to.
constexpr std::chrono::milliseconds kLongestPageStep = std::chrono::hours(1);

// A commit and its settlement are the same request, so the later one gets the outcome of the first.
IdempotencyKey key_of_pages(const PageStepHead& head) {
  return {.key = commit_key("mount-" + database_id_text(head.mount) + "-" +
                            std::to_string(head.sequence)),
          .request = {},
          .keep_us = std::chrono::microseconds(kPageKeyRetention).count()};
}

}  // namespace

HandlerResult post_pages_query(const ServedDatabase& served, const HttpRequest& request) {
  const Result<Deadline> deadline =
      deadline_of_binary(served, request, served.limits.core.max_timeout);
  if (!deadline) co_return fail(deadline);
  const Result<PageQuery> query = decode_page_query(request.body);
  if (!query) co_return fail(query);
  Result<QueryResponse> response = co_await query_database(
      served.access, to_query(*query), {.deadline = *deadline, .context = request.context});
  if (!response) co_return fail(response);
  Result<std::string> reply = page_reply_in(std::move(response->result));
  if (!reply) co_return fail(reply);
  co_return response_with_bytes(std::move(*reply));
}

HandlerResult post_pages(const ServedDatabase& served, const HttpRequest& request) {
  const Result<Deadline> deadline = deadline_of_binary(served, request, kLongestPageStep);
  if (!deadline) co_return fail(deadline);
  Result<PageStep> step = decode_page_step(request.body);
  if (!step) co_return fail(step);
  const PageStepHead head = step->head;
  if (head.action == PageAction::own)
    co_return fail(ErrorCode::malformed_request, "Use PUT /v1/owner to own a database.");
  WriteLockClient lock(served.access.database, served.access.limits, request.context);
  lock.reset({.id = head.lock, .progress = head.progress});
  if (head.action == PageAction::release) {
    lock.release();
    co_return response_with_bytes(encode(PageOutcome{}));
  }
  Transaction command = page_command(std::move(*step));
  const bool commits = head.action == PageAction::commit || head.action == PageAction::settle;
  const bool is_first_part = head.action == PageAction::part && !head.progress;
  if ((commits || is_first_part) && obeys(MountRule::commit_once)) command.key = key_of_pages(head);
  auto sent = commits ? lock.commit(std::move(command), *deadline)
                      : lock.try_step(std::move(command), *deadline);
  const Result<WriteReceipt> receipt = co_await std::move(sent);
  if (!receipt && must_reopen(receipt.error())) {
    co_return fail(ErrorCode::node_unavailable, ErrorReason::pages_interrupted,
                   "The leader does not have the earlier parts of the commit. Send all again.");
  }
  if (!receipt && !is_retryable(receipt.error().code)) lock.release();
  if (!receipt) co_return fail(receipt);
  Result<PageOutcome> outcome = page_outcome_in(receipt->result);
  if (!outcome) co_return fail(outcome);
  outcome->progress = lock.state().progress.value_or(Digest{});
  co_return response_with_bytes(encode(*outcome));
}

}  // namespace quorate
