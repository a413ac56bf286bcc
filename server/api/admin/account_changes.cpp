#include "server/api/admin/account_changes.hpp"

#include "server/api/handler_tools.hpp"
#include "server/http/async_waiting.hpp"
#include "server/http/await_result.hpp"
#include "server/joining/invitations.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kLookTime{5};

// Whoever takes away the last way in for an admin would lock everybody out.
Result<void> check_admin_remains(const Accounts& before, const Accounts& after) {
  // The admin may be the token file of another node.
  const bool had_none = before.version() != 0 && !before.has_lasting_admin();
  if (after.has_lasting_admin() || had_none) return {};
  return fail(ErrorCode::malformed_request,
              "There must always be an admin with a password or with a token that does not expire. "
              "Create the first user as an admin with a password.");
}

}  // namespace

std::unexpected<Error> no_user(const std::string& name) {
  return fail(ErrorCode::not_found, "There is no user " + name + ".");
}

boost::asio::awaitable<Result<SharedAccounts>> known_accounts(const ClusterServices& services) {
  SharedAccounts known;
  const auto look = [&] { return (known = services.process.cluster.known_accounts()) != nullptr; };
  co_await async_poll_until(deadline_after(services.limits.core.default_timeout), kLookTime, look);
  if (known) co_return known;
  co_return fail(ErrorCode::node_unavailable,
                 "This process has not heard from a leader yet, so it does not know the users.");
}

boost::asio::awaitable<Result<SharedAccounts>> current_accounts(const ClusterServices& services) {
  const auto ask = [&](auto done) { services.process.cluster.latest_accounts(std::move(done)); };
  // Without a leader, the change that follows fails with the reason.
  [[maybe_unused]] const Result<SharedAccounts> latest = co_await await_result<SharedAccounts>(
      deadline_after(services.limits.core.default_timeout), ask);
  co_return co_await known_accounts(services);
}

boost::asio::awaitable<Result<std::uint64_t>> change_accounts(const ClusterServices& services,
                                                              const HttpRequest& request,
                                                              AccountsEdit change,
                                                              ChangePermission permission) {
  const Deadline deadline = deadline_after(services.limits.core.default_timeout);
  ServerProcess& process = services.process;
  RequestContext context = request.context;
  if (permission == ChangePermission::checked_by_change) context.login = {};
  while (true) {
    const Result<SharedAccounts> known = co_await known_accounts(services);
    if (!known) co_return fail(known);
    // After the accounts were read, so that a change that ends the client's rights is not missed.
    if (auto permitted = co_await check_still_permitted(process.authenticator, request); !permitted)
      co_return fail(permitted);
    Accounts next = **known;
    Result<AccountsChange> changed = change(next);
    if (!changed) co_return fail(changed);
    withdraw_invitations(next, *changed);
    changed->version = next.version() + 1;
    next.apply(*changed);
    const Result<void> remains = process.authenticator.has_admin_token()
                                     ? Result<void>{}
                                     : check_admin_remains(**known, next);
    if (!remains) co_return fail(remains);
    auto start = [&](Cluster::Callback<std::uint64_t> done) {
      process.cluster.set_accounts(next, {.deadline = deadline, .context = context},
                                   std::move(done));
    };
    const Result<std::uint64_t> index =
        co_await await_result<std::uint64_t>(deadline, std::move(start));
    const bool is_outdated = !index && index.error().code == ErrorCode::precondition_failed;
    if (!index && !is_outdated) co_return index;
    const auto has_followed = [&] {
      const SharedAccounts now = process.cluster.known_accounts();
      return now && now->version() > (*known)->version();
    };
    co_await async_poll_until(deadline, kLookTime, has_followed);
    if (!is_outdated || std::chrono::steady_clock::now() >= deadline) co_return index;
  }
}

}  // namespace quorate
