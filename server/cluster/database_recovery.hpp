// Recovers the kept copy of a cluster (see recovery.hpp). Blocks.
//
// Each database gets the entries of the former log that fit it, and the new cluster's id. Then the
// new log begins after all of them, with a catalog of just these files. So a node that joins
// fetches every database, and a file of the former cluster is never taken for one of the new.
//
// The new catalog is written last. Until then, the former catalog and log are in place, and all of
// this can be repeated, also with other choices.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "server/cluster/local_copy.hpp"

namespace quorate {

// What the operator gives up.
struct RecoveryChoices {
  // Leave out log entries that the databases lack.
  bool without_log = false;
  // Names of databases to continue without.
  std::vector<std::string> without_databases = {};
  // Continue without all databases but `main`.
  bool only_main = false;
};

struct RecoveryLosses {
  // How many entries do not fit a database, by the words that name it in a sentence.
  std::map<std::string, Index> dropped_entries = {};
  // Has the files of databases that the new cluster does not have. Empty if there are none.
  std::string set_aside = {};
};

// Returns malformed_request, with what the operator can do, if the copy has a database that cannot
// be kept and is not given up, or lacks one that is named.
Result<void> check_databases_can_be_kept(const LocalCopy& kept, const RecoveryChoices& choices);

// `log` is the new one. Errors: io_error, disk_full, corrupt.
Result<RecoveryLosses> recover_databases(const LocalCopy& kept, const RecoveryChoices& choices,
                                         FileLogStore& log);

}  // namespace quorate
