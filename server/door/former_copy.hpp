// Tells `quorate recover` about a copy that cannot pass the door, because that needs a majority.
// Changes nothing. Blocks.
#pragma once

#include "server/cluster/local_copy.hpp"

namespace quorate::door {

// Whether nothing shows that the cluster has left format 3, which has only `main`. Errors:
// io_error, corrupt.
Result<bool> predates_databases(const LocalCopy& copy);

}  // namespace quorate::door
