// Keeps a keyed write from running twice although its commit is not atomic. Just before that
// commit, a claim on the key is committed on a second connection. A claim without an outcome means
// that shards may have committed. Claims are rows of `_cluster_keys`, and expire like outcomes.
//
// `schema` is that table's, as an SQL identifier. Blocks for a few seconds at most; used by one
// thread at a time.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "core/storage/engine.hpp"
#include "engines/postgres/postgres_connection.hpp"

namespace quorate {

class PostgresClaims {
 public:
  // Connects on first use.
  explicit PostgresClaims(std::string uri) : uri_(std::move(uri)) {}

  // Returns the key of the claim's row. No client's key has this form.
  static std::string name_of(const std::string& key) { return '\t' + key; }

  // Removes what has expired under these keys.
  Result<void> forget_expired(const std::string& schema, const std::vector<KeyedOutcome>& outcomes);
  // The claims are durable when it returns. Errors: overloaded if one exists, node_unavailable.
  Result<void> claim(const std::string& schema, const std::vector<KeyedOutcome>& outcomes);
  // For outcomes that are committed. A failure is harmless: an outcome overrides its claim.
  void release(const std::string& schema, const std::vector<KeyedOutcome>& outcomes);

 private:
  Result<void> run(const std::string& sql, const std::vector<const Value*>& values);

  const std::string uri_;
  std::unique_ptr<PostgresConnection> connection_;
};

}  // namespace quorate
