// What the catalog holds besides the databases: the mode, members, accounts and settings.
//
// Each part has a version, and ignores entries that it already includes. So a record may be ahead
// of the position from which the log is replayed.
//
// A plain value, which is cheap to copy; not thread-safe.
#pragma once

#include <cstdint>

#include "core/cluster/accounts.hpp"
#include "core/cluster/database_info.hpp"
#include "core/consensus/types.hpp"
#include "protocol/sql/consistency_mode.hpp"

namespace quorate {

struct ClusterRecord {
  Accounts accounts = {};
  ClusterSettings settings = {};
  // The next three follow the entries of `main`, and include those up to this index.
  Index main_index = 0;
  ConsistencyMode mode = ConsistencyMode::quorum;
  Membership membership = {};
  // The version of the accounts that `main` stores.
  std::uint64_t accounts_in_main = 0;

  // Whether follow() has anything to do for this entry.
  bool is_changed_by(const Entry& entry) const;
  // Takes an entry of the kind mode, membership or accounts. Error: corrupt.
  Result<void> follow(const Entry& entry);
  // Takes the entry at this index, of the kind `catalog`. A refused one changes nothing. Errors:
  // precondition_failed (it is not based on these accounts), limit_exceeded, corrupt.
  Result<void> change(const CatalogChange& change, Index index);
  // Replaces the membership, and takes its settings if they are newer.
  void set_membership(Membership next);
};

}  // namespace quorate
