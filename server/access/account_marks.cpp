#include "server/access/account_marks.hpp"

namespace quorate {
namespace {

constexpr const char* kUserOfMarks = ":removed";
constexpr const char* kAccountMarkPrefix = "removed:";
// Results expire only as later writes arrive.
constexpr std::chrono::milliseconds kMarkMargin = std::chrono::days(365);

}  // namespace

void mark_removal(const Accounts& before, const std::string& user, std::int64_t now_ms,
                  std::chrono::milliseconds key_retention, AccountsChange& change) {
  before.tokens().for_each([&](const std::string& id, const Token& token) {
    if (is_account_mark(token) &&
        now_ms - token.created_ms > (key_retention + kMarkMargin).count() &&
        before.users().find(token.note) == nullptr)
      change.tokens[id].reset();
    return true;
  });
  const std::string id = kAccountMarkPrefix + user;
  // Its hash is no digest, so no secret has it.
  change.tokens[id] = Token{.id = id,
                            .user = kUserOfMarks,
                            .hash = '#' + std::to_string(before.version()),
                            .note = user,
                            .created_ms = now_ms};
}

std::string account_mark(const Accounts& accounts, const std::string& user) {
  const Token* const mark = accounts.tokens().find(kAccountMarkPrefix + user);
  return mark == nullptr ? "" : mark->hash + '.' + std::to_string(mark->created_ms);
}

bool is_account_mark(const Token& token) {
  return token.user == kUserOfMarks;
}

}  // namespace quorate
