#include "core/lanes/node_catalog.hpp"

#include "core/util/error_reason.hpp"

namespace quorate {

Result<DatabaseRecord> NodeCatalog::find(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  if (const DatabaseRecord* record = catalog_.find(id)) return *record;
  if (catalog_.was_dropped(id)) return fail(database_gone());
  const char* lacks =
      is_known_ ? "does not have this database yet." : "lacks the catalog of databases.";
  return fail(database_not_open(node_.id(), "Node " + node_.id() + ' ' + lacks));
}

Index NodeCatalog::last_of(DatabaseId id) const {
  const std::lock_guard lock(mutex_);
  const DatabaseRecord* record = catalog_.find(id);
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
  if (entry.kind == EntryKind::catalog) changed_index_ = entry.index;
  return catalog_.apply(entry);
}

void NodeCatalog::begin_at(Position position) {
  const std::lock_guard lock(mutex_);
  catalog_ = Catalog(position);
}

Error database_not_open(const NodeId& node, std::string message) {
  return {.code = ErrorCode::node_unavailable,
          .message = std::move(message),
          .node = node,
          .reason = ErrorReason::database_not_open};
}

}  // namespace quorate
