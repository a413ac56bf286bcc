#include "engines/postgres/postgres_claims.hpp"

#include <chrono>

namespace quorate {
namespace {

// The client's transaction holds its locks meanwhile, and perhaps a pooler's last session.
constexpr std::chrono::seconds kClaimPatience{5};

}  // namespace

Result<void> PostgresClaims::forget_expired(const std::string& schema,
                                            const std::vector<KeyedOutcome>& outcomes) {
  const std::string sql =
      "DELETE FROM " + schema + "._cluster_keys WHERE key IN ($1, $2) AND expires <= now()";
  for (const KeyedOutcome& outcome : outcomes) {
    const Value key = outcome.key;
    const Value name = name_of(outcome.key);
    if (auto removed = run(sql, {&key, &name}); !removed) return removed;
  }
  return {};
}

Result<void> PostgresClaims::claim(const std::string& schema,
                                   const std::vector<KeyedOutcome>& outcomes) {
  const std::string sql = "INSERT INTO " + schema +
                          "._cluster_keys (key, expires, outcome) "
                          "SELECT $1, now() + $2::bigint * interval '1 microsecond', ''::bytea "
                          "FROM set_config('synchronous_commit', 'on', true)";
  for (const KeyedOutcome& outcome : outcomes) {
    const Value name = name_of(outcome.key);
    const Value time = outcome.keep_us;
    if (auto written = run(sql, {&name, &time}); !written) return written;
  }
  return {};
}

void PostgresClaims::release(const std::string& schema, const std::vector<KeyedOutcome>& outcomes) {
  const std::string sql = "DELETE FROM " + schema + "._cluster_keys WHERE key = $1";
  for (const KeyedOutcome& outcome : outcomes) {
    const Value name = name_of(outcome.key);
    if (!run(sql, {&name})) return;
  }
}

Result<void> PostgresClaims::run(const std::string& sql, const std::vector<const Value*>& values) {
  if (!connection_ || connection_->is_lost()) {
    auto opened = PostgresConnection::open(uri_, PostgresConnection::Use::write);
    if (!opened) return fail(opened);
    connection_ = std::move(*opened);
  }
  return connection_->run(sql, values, connection_->abandon_after(kClaimPatience));
}

}  // namespace quorate
