#include "core/lanes/node_catalog.hpp"

#include <utility>

#include "base/util/error_reason.hpp"

namespace quorate {

NodeCatalog::NodeCatalog(const NodeRuntime& node, NodeAccounts& accounts, Catalog catalog,
                         bool is_known)
    : node_(node),
      accounts_(accounts),
      is_known_(is_known),
      catalog_(std::move(catalog)),
      changed_index_(catalog_.position().index) {
  publish();
}

std::shared_ptr<const ClusterRecord> NodeCatalog::cluster() const {
  const std::lock_guard lock(mutex_);
  return cluster_;
}

std::shared_ptr<const ClusterSettings> NodeCatalog::settings() const {
  const std::lock_guard lock(mutex_);
  return {cluster_, &cluster_->settings};
}

// The spare copy may lack the first user, or still have one who was removed.
void NodeCatalog::publish() {
  cluster_ = std::make_shared<const ClusterRecord>(catalog_.cluster());
  std::shared_ptr<const Accounts> accounts(cluster_, &cluster_->accounts);
  if (!is_known_ && node_.keeps(Rule::accounts_need_catalog)) accounts.reset();
  accounts_.set(std::move(accounts), cluster_->accounts_in_main);
}

Result<bool> NodeCatalog::follow(const Entry& entry) {
  if (entry.kind == EntryKind::batch) return false;
  const std::lock_guard lock(mutex_);
  if (!cluster_->is_changed_by(entry)) return false;
  ClusterRecord next = *cluster_;
  if (auto followed = next.follow(entry); !followed) return fail(followed);
  catalog_.set_cluster(std::move(next));
  publish();
  return true;
}

Result<DatabaseRecord> NodeCatalog::find(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  if (const DatabaseRecord* record = record_of(id)) return *record;
  if (catalog_.was_dropped(id)) return fail(database_gone());
  const char* lacks =
      is_known_ ? "does not have this database yet." : "lacks the catalog of databases.";
  return fail(database_not_open(node_.id(), "Node " + node_.id() + ' ' + lacks));
}

Index NodeCatalog::last_of(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  const DatabaseRecord* record = record_of(id);
  return record == nullptr ? 0 : record->last.index;
}

bool NodeCatalog::allows(DatabaseId id, Position stored) const {
  const std::lock_guard lock(mutex_);
  const DatabaseRecord* record = catalog_.find(id);
  return record == nullptr || stored.index > catalog_.position().index ||
         stored.index < record->last.index || stored == record->last;
}

Result<void> NodeCatalog::apply(const Entry& entry) {
  const std::lock_guard lock(mutex_);
  Result<void> applied = catalog_.apply(entry);
  if (entry.database == kClusterEntry) {
    publish();
  } else if (entry.kind == EntryKind::catalog) {
    changed_index_ = entry.index;
  }
  return applied;
}

void NodeCatalog::set_last_of_main(Position last) {
  const std::lock_guard lock(mutex_);
  main_.last = last;
}

Error database_not_open(const NodeId& node, std::string message) {
  return {.code = ErrorCode::node_unavailable,
          .message = std::move(message),
          .node = node,
          .reason = ErrorReason::database_not_open};
}

}  // namespace quorate
