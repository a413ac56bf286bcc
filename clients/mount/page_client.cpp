#include "clients/mount/page_client.hpp"

#include <algorithm>
#include <utility>

#include "base/util/backoff.hpp"
#include "base/util/error_reason.hpp"
#include "clients/cpp/api_client.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::mount {
namespace {

// A first attempt is short, so that a node that hangs costs little. Later ones allow for a slow
// cluster.
constexpr Backoff<> kAttemptTimes{.first = fuse::Millis(2'000), .longest = fuse::Millis(8'000)};
// The node's own response to a timeout should arrive first.
constexpr fuse::Millis kTravelTime{500};
// Every node writes a commit several times.
constexpr std::size_t kSlowestBytesPerMs = 4'000;

}  // namespace

bool is_gone(const Error& error) {
  return error.reason == ErrorReason::unknown_database ||
         error.reason == ErrorReason::database_replaced;
}

std::string PageClient::path_of(std::string_view route) const {
  return "/db/" + url_encoded(name_) + std::string(route) + "?id=" + id_;
}

NodeRequest PageClient::request_with(std::string_view route, std::string body,
                                     fuse::Millis time) const {
  return {.path = path_of(route) + "&timeout_ms=" + std::to_string(time.count()),
          .body = std::move(body),
          .content_type = "application/octet-stream",
          // Otherwise, curl waits for 100 Continue before it sends a large body.
          .headers = {"Expect:"},
          .resending = Resending::safe,
          .time = time + kTravelTime,
          .waits_for_write_lock = true};
}

Result<PageReply> PageClient::query(const PageQuery& query,
                                    fuse::Clock::time_point deadline) const {
  fuse::Millis time = kAttemptTimes.first;
  const auto attempt = [&] {
    return link_.try_for_body(request_with("/v1/pages/query", encode(query), time));
  };
  const Result<std::string> reply =
      retry_until(deadline, fuse::kRetryPause, attempt, [&time](const Error& error) {
        time = kAttemptTimes.after(time);
        return error.code == ErrorCode::statement_timeout || may_pass(error);
      });
  return reply ? decode_page_reply(*reply) : fail(reply);
}

Result<PageOutcome> PageClient::try_step(const PageStep& step, fuse::Millis time) const {
  const Result<std::string> outcome =
      link_.try_for_body(request_with("/v1/pages", encode(step), time));
  return outcome ? decode_page_outcome(*outcome) : fail(outcome);
}

Result<void> PageClient::commit(const PageStepHead& head, const CommitPages& pages) const {
  const fuse::Millis for_size(pages.count * pages.page_bytes / kSlowestBytesPerMs);
  const fuse::Clock::time_point deadline = fuse::Clock::now() + fuse::kPatience + 2 * for_size;
  bool is_in_doubt = false;
  fuse::Millis time = kAttemptTimes.first;
  const auto attempt = [&] {
    Result<void> done = try_commit(head, pages, time, time + for_size);
    if (done) return done;
    is_in_doubt |= done.error().outcome != Outcome::not_applied;
    if (is_in_doubt) done.error().outcome = Outcome::unknown;
    time = kAttemptTimes.after(time);
    return done;
  };
  return retry_until(deadline, fuse::kRetryPause, attempt, may_pass);
}

Result<void> PageClient::try_commit(PageStepHead head, const CommitPages& pages, fuse::Millis time,
                                    fuse::Millis last_time) const {
  const std::size_t in_part = kPageMessageBytes / pages.page_bytes;
  for (std::size_t first = 0;; first += in_part) {
    const bool is_last = first + in_part >= pages.count;
    head.action = is_last ? PageAction::commit : PageAction::part;
    PageStep step{.head = head};
    for (std::size_t place = first; place < std::min(first + in_part, pages.count); ++place) {
      Result<NumberedPage> page = pages.read(place);
      if (!page) return fail(page);
      step.pages.push_back(std::move(*page));
    }
    Result<PageOutcome> outcome = try_step(step, is_last ? last_time : time);
    if (!outcome && !is_last) outcome.error().outcome = Outcome::not_applied;
    if (!outcome) return fail(outcome);
    if (outcome->is_committed && outcome->digest == head.digest_after) return {};
    if (is_last || outcome->is_committed)
      return fail(ErrorCode::internal, "The commit's number was used before.", Outcome::unknown);
    head.progress = outcome->progress;
  }
}

Result<void> PageClient::own(const PageOwner& owner) const {
  const JsonTree body{
      {"mount", database_id_text(owner.mount)}, {"host", owner.host}, {"lease_ms", owner.lease_ms}};
  const Result<std::string> owned = link_.try_for_body({.method = "PUT",
                                                        .path = path_of("/v1/owner"),
                                                        .body = to_text(body),
                                                        .resending = Resending::safe});
  return owned ? Result<void>() : fail(owned);
}

Result<void> PageClient::disown(MountId mount, fuse::Clock::time_point deadline) const {
  const Result<std::string> released =
      link_.send({.method = "DELETE",
                  .path = path_of("/v1/owner") + "&mount=" + database_id_text(mount),
                  .resending = Resending::safe},
                 deadline);
  return released ? Result<void>() : fail(released);
}

}  // namespace quorate::mount
