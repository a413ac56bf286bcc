#include "server/history/database_marks.hpp"

#include "core/catalog/database_meta.hpp"
#include "server/history/feed_position.hpp"
#include "server/history/position_stamp.hpp"

namespace quorate {

Result<std::string> history_identity(const DatabaseAccess& access) {
  const std::string cluster_id = access.cluster.known_cluster_id();
  if (cluster_id.empty())
    return fail(ErrorCode::node_unavailable, "No node is running here yet. Retry shortly.");
  return identity_of_database(cluster_id, access.id);
}

Result<std::string> feed_mark(const DatabaseAccess& access) {
  const Result<std::string> identity = history_identity(access);
  if (!identity) return fail(identity);
  const Result<std::string> own = list_mark(access);
  return own && own->empty() ? mark_of_cluster(*identity) : own;
}

Result<std::string> list_mark(const DatabaseAccess& access) {
  if (access.id == kMainDatabase) return std::string();
  const Result<std::string> identity = history_identity(access);
  return identity ? mark_of_database(*identity) : identity;
}

Result<void> check_list_mark(std::string_view given, std::string_view own, std::string_view name) {
  if (given.empty() || without_stamp(given) == without_stamp(own) ||
      (own.empty() && !is_mark_of_database(given)))
    return {};
  return fail(ErrorCode::malformed_request,
              std::string(name) +
                  " is a position of another database or cluster. Use one of this database, or an "
                  "index.");
}

}  // namespace quorate
