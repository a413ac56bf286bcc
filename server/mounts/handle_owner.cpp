// GET, PUT and DELETE /v1/owner
#include <utility>

#include "base/json/json_tree.hpp"
#include "base/util/random_number.hpp"
#include "core/commands/page_command.hpp"
#include "core/pages/owner_query.hpp"
#include "protocol/pages/mount_rules.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/write_lock_client.hpp"
#include "server/json/request_fields.hpp"
#include "server/mounts/mount_handlers.hpp"
#include "server/mounts/mount_requests.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

awaitable<Result<PageOwner>> read_page_owner(const ServedDatabase& served,
                                             const HttpRequest& request, Deadline deadline) {
  const ReadOptions options{.deadline = deadline, .context = request.context};
  Query query = page_owner_query();
  Result<QueryResponse> response =
      co_await query_database(served.access, std::move(query), options);
  if (!response) co_return fail(response);
  co_return page_owner_in(std::move(response->result));
}

class OwnerChange {
 public:
  OwnerChange(const ServedDatabase& served, const HttpRequest& request)
      : served_(served),
        request_(request),
        deadline_(deadline_after(served.limits.core.default_timeout)) {}

  awaitable<Result<PageOwner>> read() { return read_page_owner(served_, request_, deadline_); }

  // A mount stops for good before its lease ends.
  awaitable<Result<void>> check_has_stopped(PageOwner owner) {
    const Result<bool> has_ended = co_await has_lease_ended(served_, owner, deadline_);
    if (!has_ended) co_return fail(has_ended);
    if (*has_ended || !obeys(MountRule::wait_out_lease)) co_return Result<void>();
    co_return is_owned_by(owner);
  }

  awaitable<Result<HttpResponse>> replace(MountId former, PageOwner wanted) {
    WriteLockClient lock(served_.access.database, served_.access.limits, request_.context);
    const PageStep step{.head = {.action = PageAction::own,
                                 .mount = former,
                                 .lock = random_number() | 1U,
                                 .new_owner = wanted}};
    lock.request(step.head.lock);
    const Result<WriteReceipt> receipt = co_await lock.commit(page_command(step), deadline_);
    if (!receipt) co_return fail(receipt);
    const Result<PageOutcome> outcome = page_outcome_in(receipt->result);
    if (!outcome) co_return fail(outcome);
    const MountId found = outcome->owner.mount;
    if (found != former && found != wanted.mount) co_return is_owned_by(outcome->owner);
    co_return HttpResponse{.status = 204};
  }

 private:
  std::unexpected<Error> is_owned_by(const PageOwner& owner) const {
    return fail(ErrorCode::precondition_failed, ErrorReason::database_owned,
                owner.mount == 0 ? "The owner of " + served_.name + " has just changed."
                                 : "A mount on " + owner.host + " owns " + served_.name +
                                       ", and its lease has not ended.");
  }

  const ServedDatabase& served_;
  const HttpRequest& request_;
  const Deadline deadline_;
};

Result<PageOwner> decode_new_owner(const ServedDatabase& served, const HttpRequest& request) {
  std::string mount;
  std::string host;
  std::int64_t lease_ms = 0;
  const Result<void> decoded =
      decode_body(request.body, served.limits.json,
                  {{"mount", mount, expect_string},
                   {"host", host, expect_label, kMaxLabelBytes},
                   {"lease_ms", lease_ms, expect_integer, 1, kLongestLeaseMs}});
  if (!decoded) return fail(decoded);
  const JsonPointer root;
  const Result<MountId> id = parse_mount_id(mount, "/mount");
  if (!id) return fail(id);
  if (lease_ms == 0) return malformed(root.at("lease_ms"), "is required.");
  return PageOwner{.mount = *id, .lease_ms = static_cast<std::uint32_t>(lease_ms), .host = host};
}

}  // namespace

HandlerResult get_lease(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"id"}); !known) co_return fail(known);
  if (auto mountable = check_mountable(served, request); !mountable) co_return fail(mountable);
  const Deadline deadline = deadline_after(served.limits.core.default_timeout);
  const Result<PageOwner> owner = co_await read_page_owner(served, request, deadline);
  if (!owner) co_return fail(owner);
  JsonTree json{{"is_owned", owner->mount != 0}};
  if (owner->mount == 0) co_return HttpResponse{.body = to_text(json)};
  const Result<MountList> reports = co_await served.entry.find_mount(owner->mount, deadline);
  if (!reports) co_return fail(reports);
  json["host"] = owner->host;
  if (!reports->mounts.empty()) json["directory"] = reports->mounts.front().directory;
  json["has_lease"] = silence_ms(*reports) <= owner->lease_ms;
  co_return HttpResponse{.body = to_text(json)};
}

HandlerResult put_lease(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"id"}); !known) co_return fail(known);
  if (auto mountable = check_mountable(served, request); !mountable) co_return fail(mountable);
  const Result<PageOwner> wanted = decode_new_owner(served, request);
  if (!wanted) co_return fail(wanted);
  OwnerChange change(served, request);
  const Result<PageOwner> owner = co_await change.read();
  if (!owner) co_return fail(owner);
  if (owner->mount == wanted->mount) co_return HttpResponse{.status = 204};
  const Result<void> stopped = co_await change.check_has_stopped(*owner);
  if (!stopped) co_return fail(stopped);
  co_return co_await change.replace(owner->mount, *wanted);
}

HandlerResult delete_lease(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"id", "mount", "force"}); !known)
    co_return fail(known);
  if (auto mountable = check_mountable(served, request); !mountable) co_return fail(mountable);
  const std::string* const force = request.find_query("force");
  if (force != nullptr && *force != "true" && *force != "false")
    co_return fail(ErrorCode::malformed_request, "?force must be true or false.");
  const std::string* const mount = request.find_query("mount");
  const Result<MountId> leaving = mount == nullptr ? 0 : parse_mount_id(*mount, "?mount");
  if (!leaving) co_return fail(leaving);
  OwnerChange change(served, request);
  const Result<PageOwner> owner = co_await change.read();
  if (!owner) co_return fail(owner);
  if (owner->mount == 0 || (*leaving != 0 && owner->mount != *leaving))
    co_return HttpResponse{.status = 204};
  if (*leaving == 0 && (force == nullptr || *force == "false")) {
    const Result<void> stopped = co_await change.check_has_stopped(*owner);
    if (!stopped) co_return fail(stopped);
  }
  co_return co_await change.replace(owner->mount, {});
}

}  // namespace quorate
