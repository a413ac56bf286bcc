// The table _cluster_keys in a SQLite database. It stores outcomes under their keys until they
// expire.
#pragma once

#include <SQLiteCpp/Statement.h>

#include <string>

#include "core/storage/replicated_engine.hpp"

namespace quorate {

// Writes belong to the open transaction. Throws SQLite::Exception.
class ClusterKeys {
 public:
  // Creates the table if it does not exist.
  explicit ClusterKeys(SQLite::Database& database);

  // `now_us` is ClusterMeta::elapsed_us.
  void keep(const KeyedOutcome& outcome, std::int64_t now_us);
  // Removes some of the expired outcomes, oldest first. Removes more than the `added` ones of a
  // commit, so that they do not accumulate.
  void remove_expired(std::int64_t now_us, std::size_t added);

 private:
  SQLite::Statement keep_;
  SQLite::Statement remove_;
};

}  // namespace quorate
