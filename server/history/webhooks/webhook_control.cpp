#include "server/history/webhooks/webhook_control.hpp"

#include <utility>

#include "server/http/await_result.hpp"

namespace quorate {

boost::asio::awaitable<Result<void>> WebhookControl::announce(Deadline deadline,
                                                              std::string request_id) {
  if (directory_ == nullptr) co_return Result<void>();
  const std::optional<DatabaseInfo> known = directory_->known_database(database_);
  if (known && known->has_webhooks) co_return Result<void>();
  // The server makes this change itself, because an admin of one database may not.
  const WriteOptions options{.deadline = deadline, .context = {.id = std::move(request_id)}};
  const CatalogChange mark{
      .kind = CatalogChange::Kind::update, .id = database_, .has_webhooks = true};
  Result<DatabaseInfo> changed =
      co_await await_call(*directory_, &DatabaseDirectory::change_catalog, mark, options);
  if (changed) co_return Result<void>();
  // Whatever has become of the mark, there is no webhook yet.
  changed.error().outcome = Outcome::not_applied;
  co_return fail(changed);
}

}  // namespace quorate
