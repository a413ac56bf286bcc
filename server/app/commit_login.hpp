// Admits the writes of mounts and volumes without a round trip to a majority.
//
// An admin's request usually waits for the leader's accounts, because nothing checks it later.
// These requests only submit a transaction with their login, which the leader checks as it does for
// SQL.
#pragma once

#include <optional>

#include "server/access/authenticator.hpp"

namespace quorate {

// Returns nullopt for any other request, and unless the accounts of this process permit it: they
// may be too old for a refusal. The request must have its route and its body. Does not block.
std::optional<Authenticator::Found> identify_committer(Authenticator& authenticator,
                                                       const HttpRequest& request);

}  // namespace quorate
