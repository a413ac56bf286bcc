#include "core/host/node_accounts.hpp"

#include <utility>

namespace quorate {

std::shared_ptr<const Accounts> NodeAccounts::current() const {
  const std::lock_guard lock(mutex_);
  return accounts_;
}

void NodeAccounts::set(Accounts accounts) {
  auto next = std::make_shared<const Accounts>(std::move(accounts));
  const std::lock_guard lock(mutex_);
  accounts_ = std::move(next);
  version_ = accounts_->version();
}

Result<void> NodeAccounts::decide(SharedValue<Rights>& rights,
                                  const SharedValue<Login>& login) const {
  if (!login || login->accounts_version >= version()) return {};
  auto latest = current()->rights_of(*login);
  if (!latest) return fail(latest);
  rights = std::move(*latest);
  return {};
}

}  // namespace quorate
