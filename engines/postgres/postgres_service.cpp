#include "engines/postgres/postgres_service.hpp"

#include <map>
#include <mutex>

namespace quorate {

PostgresService& PostgresService::at(const std::string& uri) {
  static std::mutex mutex;
  static std::map<std::string, PostgresService> known;
  const std::lock_guard lock(mutex);
  return known[uri];
}

std::string PostgresService::index_sql() const {
  return has_log ? "(pg_current_wal_flush_lsn() - '0/0'::pg_lsn)::bigint"
                 : "(extract(epoch FROM clock_timestamp()) * 1000000)::bigint";
}

// A log segment's name begins with the timeline.
std::string PostgresService::timeline_sql() const {
  return has_log ? "('x' || left(pg_walfile_name(pg_current_wal_flush_lsn()), 8))::bit(32)::int"
                 : "1";
}

std::string PostgresService::visible_index_sql() const {
  if (!has_log) return index_sql();
  return "CASE WHEN pg_is_in_recovery() THEN (pg_last_wal_replay_lsn() - '0/0'::pg_lsn)::bigint "
         "ELSE " +
         index_sql() + " END";
}

// Not supported, undefined, not permitted, or not with these settings, which is what Aurora says.
bool is_missing_function(std::string_view state) {
  return state == "0A000" || state == "42883" || state == "42501" || state == "55000";
}

}  // namespace quorate
