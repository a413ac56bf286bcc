#include "server/joining/host_tokens.hpp"

#include "protocol/volumes/host_user.hpp"

namespace quorate {
namespace {

std::string beside_node(const NodeId& node) {
  return ", beside node " + node;
}

}  // namespace

void tie_to_node(Token& token, const NodeId& node) {
  if (token.user == volume::kHostUser && !node.empty()) token.note += beside_node(node);
}

void revoke_host_tokens(const Accounts& before, const NodeId& node, AccountsChange& change) {
  before.tokens().for_each([&](const std::string& id, const Token& token) {
    if (token.user == volume::kHostUser && token.note.ends_with(beside_node(node)))
      change.tokens[id].reset();
    return true;
  });
}

}  // namespace quorate
