#include "core/lanes/catalog_transfer.hpp"

namespace quorate {

void CatalogTransfer::maintain(std::int64_t now_us) {
  constexpr std::int64_t kRequestAgainUs = 300'000;
  if (services_.catalog.is_known() || is_adopting_ || now_us < next_request_us_) return;
  const ConsensusView view = services_.consensus.view();
  if (view.membership == nullptr) return;
  std::vector<NodeId> sources;
  for (const Member& member : view.membership->members) {
    if (!member.witness && member.id != services_.node.id() && services_.node.reaches(member.id))
      sources.push_back(member.id);
  }
  if (sources.empty()) return;
  next_request_us_ = now_us + kRequestAgainUs;
  services_.node.send(sources[services_.timers.random() % sources.size()],
                      CatalogRequest{.at_least = view.base});
}

void CatalogTransfer::handle(const NodeId& from, CatalogRequest request) const {
  if (!services_.catalog.is_known() || services_.catalog.index() < request.at_least) return;
  services_.pool.post([this, from] {
    const Catalog copy = services_.catalog.read([](const Catalog& catalog) { return catalog; });
    if (!services_.node.is_stopped())
      services_.node.send(from, CatalogCopy{.catalog = copy.encode()});
  });
}

void CatalogTransfer::handle(CatalogCopy copy) {
  if (services_.catalog.is_known() || is_adopting_.exchange(true)) return;
  services_.pool.post([this, copy = std::move(copy)] {
    Result<Catalog> catalog = Catalog::decode(copy.catalog);
    const bool is_usable = catalog && !services_.node.is_stopped() &&
                           catalog->position().index >= services_.consensus.view().base;
    if (!is_usable || !adopt(std::move(*catalog))) {
      is_adopting_ = false;
      return;
    }
    services_.listener.on_node_down(
        NodeState::installing,
        {.code = ErrorCode::node_unavailable,
         .message = "Node " + services_.node.id() + " has fetched the catalog of databases.",
         .node = services_.node.id()});
  });
}

Result<void> CatalogTransfer::adopt(Catalog catalog) const {
  std::set<DatabaseId> lacking;
  for (const auto& [id, record] : catalog.records()) {
    const DatabaseRecord* had = former_ ? former_->catalog.find(id) : nullptr;
    const bool is_here =
        had != nullptr && had->last == record.last && !former_->lacking.contains(id);
    if (!is_here && record.last != record.created) lacking.insert(id);
  }
  // Only an entry can have removed a database from the catalog.
  if (former_) {
    for (const auto& [id, record] : former_->catalog.records()) {
      if (catalog.find(id) != nullptr) continue;
      if (auto removed = services_.store.remove(id); !removed) return removed;
    }
  }
  return services_.checkpoints.replace_file(std::move(catalog), std::move(lacking));
}

}  // namespace quorate
