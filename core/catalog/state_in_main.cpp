#include "core/catalog/state_in_main.hpp"

#include <utility>

namespace quorate {

Result<void> adopt_state_of_main(Catalog& catalog, const ClusterMeta& main) {
  ClusterRecord cluster = catalog.cluster();
  if (catalog.knows_cluster() && main.applied.index <= cluster.main_index) return {};
  auto accounts = decode_accounts(main.accounts);
  if (!accounts) return fail(accounts);
  cluster.main_index = main.applied.index;
  cluster.mode = main.mode;
  cluster.set_membership(main.membership);
  cluster.accounts_in_main = accounts->version();
  if (accounts->version() > cluster.accounts.version()) cluster.accounts = std::move(*accounts);
  catalog.set_cluster(std::move(cluster));
  return {};
}

}  // namespace quorate
