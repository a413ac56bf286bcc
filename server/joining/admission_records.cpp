#include "server/joining/admission_records.hpp"

#include <sstream>

namespace quorate {
namespace {

constexpr const char* kUserOfInvitations = ":invitation";
constexpr const char* kUserOfNodeKeys = ":node";
constexpr const char* kNodeKeyPrefix = "node:";

std::vector<std::string> lines_in(const std::string& note) {
  std::vector<std::string> lines;
  std::istringstream stream(note);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

std::string note_of(const std::vector<std::string>& lines) {
  std::string note;
  for (const std::string& line : lines) note.append(line) += '\n';
  return note;
}

Invitation invitation_in(const Token& token) {
  std::vector<std::string> lines = lines_in(token.note);
  lines.resize(4);
  return {.id = token.id,
          .secret_digest = token.hash,
          .expires_ms = token.expires_ms,
          .replaces = lines[0],
          .used_by = lines[1],
          .attempt_digest = lines[2],
          .created_by = lines[3]};
}

}  // namespace

std::optional<Invitation> find_invitation(const Accounts& accounts, const std::string& id) {
  const Token* token = accounts.tokens().find(id);
  if (token == nullptr || !is_invitation(*token)) return std::nullopt;
  return invitation_in(*token);
}

std::vector<Invitation> all_invitations(const Accounts& accounts) {
  std::vector<Invitation> all;
  accounts.tokens().for_each([&all](const std::string&, const Token& token) {
    if (is_invitation(token)) all.push_back(invitation_in(token));
    return true;
  });
  return all;
}

std::optional<NodeKey> find_node_key(const Accounts& accounts, const NodeId& node) {
  const Token* token = accounts.tokens().find(kNodeKeyPrefix + node);
  if (token == nullptr) return std::nullopt;
  return NodeKey{.node = node,
                 .key = token->hash,
                 .removed_ms = token->expires_ms,
                 .former_keys = lines_in(token->note)};
}

void put(AccountsChange& change, const Invitation& invitation) {
  change.tokens[invitation.id] =
      Token{.id = invitation.id,
            .user = kUserOfInvitations,
            .hash = invitation.secret_digest,
            .note = note_of({invitation.replaces, invitation.used_by, invitation.attempt_digest,
                             invitation.created_by}),
            .expires_ms = invitation.expires_ms};
}

void put(AccountsChange& change, const NodeKey& key) {
  const std::string id = kNodeKeyPrefix + key.node;
  change.tokens[id] = Token{.id = id,
                            .user = kUserOfNodeKeys,
                            .hash = key.key,
                            .note = note_of(key.former_keys),
                            .expires_ms = key.removed_ms};
}

void remove_other_nodes(const Accounts& before, const NodeId& kept, std::int64_t now_ms,
                        AccountsChange& change) {
  before.tokens().for_each([&](const std::string& id, const Token& token) {
    if (!is_node_key(token)) return true;
    auto record = find_node_key(before, id.substr(std::string_view(kNodeKeyPrefix).size()));
    if (!record || record->node == kept || record->key.empty() || record->removed_ms != 0)
      return true;
    record->removed_ms = now_ms;
    put(change, *record);
    return true;
  });
}

bool is_invitation(const Token& token) {
  return token.user == kUserOfInvitations;
}

bool is_node_key(const Token& token) {
  return token.user == kUserOfNodeKeys;
}

}  // namespace quorate
