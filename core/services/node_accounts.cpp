#include "core/services/node_accounts.hpp"

#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {

std::shared_ptr<const Accounts> NodeAccounts::current() const {
  const std::lock_guard lock(mutex_);
  return accounts_;
}

std::uint64_t NodeAccounts::spare_version() const {
  const std::lock_guard lock(mutex_);
  return spare_version_;
}

void NodeAccounts::set(std::shared_ptr<const Accounts> accounts, std::uint64_t spare_version) {
  const std::lock_guard lock(mutex_);
  accounts_.swap(accounts);
  spare_version_ = spare_version;
  version_ = accounts_ ? accounts_->version() : UINT64_MAX;
}

Result<void> NodeAccounts::decide(SharedValue<Rights>& rights,
                                  const SharedValue<Login>& login) const {
  if (!login || login->accounts_version >= version()) return {};
  const std::shared_ptr<const Accounts> accounts = current();
  if (!accounts) {
    return fail(ErrorCode::node_unavailable, ErrorReason::database_not_open,
                "The node lacks its catalog, so it does not know who may log in.");
  }
  auto latest = accounts->rights_of(*login);
  if (!latest) return fail(latest);
  rights = std::move(*latest);
  return {};
}

Result<void> NodeAccounts::check_cluster_admin(const SharedValue<Login>& login) const {
  if (!login || login->accounts_version >= version()) return {};
  SharedValue<Rights> rights;
  if (auto may = decide(rights, login); !may) return may;
  const std::shared_ptr<const Accounts> accounts = current();
  const User* const user = accounts ? accounts->users().find(login->user) : nullptr;
  if (user != nullptr && user->role == UserRole::admin) return {};
  return fail(ErrorCode::not_permitted, "You are not an admin any more.");
}

}  // namespace quorate
