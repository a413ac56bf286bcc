// An engine does not trust a copy that has lost its accounts, because its node could then serve
// without logins. A caller that has the catalog can put them back.
#pragma once

#include "core/cluster/accounts.hpp"
#include "core/storage/engine_replica.hpp"

namespace quorate {

// Calls `trust`, which is confirm_content() or trust_content(), and rewrites the spare copy of the
// cluster's state if that is lost. `accounts` is null unless the catalog certainly has the latest.
// Blocks.
Result<void> trust_with_accounts(EngineReplica& engine, Result<void> (EngineReplica::*trust)(),
                                 const Accounts* accounts, const Membership& membership);

}  // namespace quorate
