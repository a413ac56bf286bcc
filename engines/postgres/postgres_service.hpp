// What the service behind a URI can do. Poolers, managed services and databases that only speak
// PostgreSQL's protocol each lack something. The first connections find out what.
//
// Thread-safe.
#pragma once

#include <atomic>
#include <string>
#include <string_view>

namespace quorate {

struct PostgresService {
  // Returns the one that all connections of this process to the URI share.
  static PostgresService& at(const std::string& uri);

  // SQL for the index that the leader has on disk, and for the number of leaders so far.
  std::string index_sql() const;
  std::string timeline_sql() const;
  // SQL for the index that readers of any server see.
  std::string visible_index_sql() const;

  // Whether the leader was asked for the functions below, and whether its index was seen to move.
  std::atomic<bool> is_probed = false;
  std::atomic<bool> is_index_tested = false;
  // It tells positions in its write-ahead log. If not, the leader's clock stands in for them, in
  // microseconds, and standbys are not used.
  std::atomic<bool> has_log = true;
  std::atomic<bool> has_cluster_id = true;
  std::atomic<bool> has_advisory_locks = true;
  // It was seen to have Citus or foreign tables.
  std::atomic<bool> has_shards = false;
  // A pooler stands before one of its hosts.
  std::atomic<bool> has_pooler = false;
  // It takes no settings at the start of a connection.
  std::atomic<bool> refuses_options = false;
};

// Whether a call of a built-in function with this SQLSTATE will always fail.
bool is_missing_function(std::string_view state);

}  // namespace quorate
