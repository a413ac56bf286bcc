// Ties the tokens of volumes' hosts to the node on the same machine, so that they end when that
// machine is replaced. The end of a token's note names the node.
#pragma once

#include <string>

#include "core/cluster/accounts.hpp"
#include "core/cluster/membership.hpp"

namespace quorate {

// Does nothing for another token, or without a node.
void tie_to_node(Token& token, const NodeId& node);

void revoke_host_tokens(const Accounts& before, const NodeId& node, AccountsChange& change);

}  // namespace quorate
