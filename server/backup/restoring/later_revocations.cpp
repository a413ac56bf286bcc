#include "server/backup/restoring/later_revocations.hpp"

#include <algorithm>
#include <ranges>

#include "server/access/account_marks.hpp"
#include "server/joining/admission_records.hpp"

namespace quorate {
namespace {

int rank_of_role(UserRole role) {
  if (role == UserRole::database_admin) return static_cast<int>(UserRole::admin);
  return role == UserRole::admin ? static_cast<int>(role) + 1 : static_cast<int>(role);
}

Access access_by(UserRole role, const TableAccess& tables, const std::string& table) {
  if (role_in_database(role) == UserRole::admin) return Access::write;
  const auto found = tables.find(table);
  return found == tables.end() ? static_cast<Access>(role) : found->second;
}

// For a User or a Grant. Returns what both allow.
template <typename Account>
Account narrowed(const Account& restored, const Account& latest) {
  Account both = restored;
  both.role = std::ranges::min(restored.role, latest.role, {}, rank_of_role);
  for (const TableAccess* named : {&restored.tables, &latest.tables}) {
    for (const auto& [table, ignored] : *named) {
      const Access access = std::min(access_by(restored.role, restored.tables, table),
                                     access_by(latest.role, latest.tables, table));
      if (access != access_by(both.role, both.tables, table)) both.tables[table] = access;
    }
  }
  return both;
}

// What ended with a database comes back with it.
bool was_deleted(DatabaseId id, const Catalog& at_end) {
  return uses_grants(id) && at_end.find(id) == nullptr;
}

void revoke_from_user(const User& user, const Catalog& at_point, const Catalog& at_end,
                      Revocations& found) {
  const Accounts& restored = at_point.cluster().accounts;
  const Accounts& latest = at_end.cluster().accounts;
  const std::string& name = user.name;
  const User* later = latest.users().find(name);
  if (account_mark(restored, name) != account_mark(latest, name)) later = nullptr;
  if (later == nullptr) {
    found.change.users[name].reset();
    found.texts.push_back("the user " + name);
  } else {
    User kept = narrowed(user, *later);
    if (kept != user) found.texts.push_back("permissions of " + name + " in main");
    if (!user.password_hash.empty() && later->password_hash != user.password_hash) {
      kept.password_hash.clear();
      found.texts.push_back("the password of " + name + ", who needs a new one");
    }
    if (kept != user) found.change.users[name] = kept;
  }
  restored.grants_of(name).for_each([&](DatabaseId id, const Grant& grant) {
    const Grant* const now = later == nullptr ? nullptr : latest.grants_of(name).find(id);
    const std::optional<Grant> kept =
        now == nullptr ? std::nullopt : std::optional(narrowed(grant, *now));
    if (kept == grant || (later != nullptr && was_deleted(id, at_end))) return true;
    found.change.grants[grant.key] = kept;
    if (later != nullptr && at_point.find(id) != nullptr)
      found.texts.push_back("permissions of " + name + " in " + at_point.find(id)->info.name);
    return true;
  });
}

// Without any rule, a token logs in as the user that it names, so the later rules apply instead.
void revoke_jwt_rules(const ClusterSettings& latest, Revocations& found) {
  constexpr const char* kName = "jwt-role";
  const auto restored = found.settings.values.find(kName);
  const auto later = latest.values.find(kName);
  if (restored == found.settings.values.end()) return;
  const std::string later_rules = later == latest.values.end() ? "" : later->second;
  std::string kept;
  for (const auto line : std::views::split(restored->second, '\n')) {
    const std::string rule(line.begin(), line.end());
    if (('\n' + later_rules + '\n').contains('\n' + rule + '\n'))
      kept += (kept.empty() ? "" : "\n") + rule;
    else
      found.texts.push_back("the jwt-role " + rule);
  }
  restored->second = kept.empty() ? later_rules : kept;
  if (restored->second.empty()) found.settings.values.erase(restored);
}

}  // namespace

Revocations later_revocations(const Catalog& at_point, const Catalog& at_end) {
  const Accounts& restored = at_point.cluster().accounts;
  const Accounts& latest = at_end.cluster().accounts;
  Revocations found{.change = {.version = restored.version() + 1},
                    .settings = at_point.cluster().settings};
  revoke_jwt_rules(at_end.cluster().settings, found);
  restored.users().for_each([&](const std::string&, const User& user) {
    revoke_from_user(user, at_point, at_end, found);
    return true;
  });
  restored.tokens().for_each([&](const std::string& id, const Token& token) {
    const Token* const later = latest.tokens().find(id);
    if (is_account_mark(token) || is_node_key(token) || (later != nullptr && *later == token))
      return true;
    const auto user = found.change.users.find(token.user);
    const bool has_user = user == found.change.users.end() || user->second;
    if (has_user && was_deleted(token.database.value_or(kMainDatabase), at_end)) return true;
    found.change.tokens[id].reset();
    found.texts.push_back(is_invitation(token) ? "the join token " + id
                                               : "the token " + id + " of " + token.user);
    return true;
  });
  // A later user of a removed one's name must not get their stored results.
  latest.tokens().for_each([&](const std::string& id, const Token& token) {
    if (is_account_mark(token) && restored.users().find(token.note) != nullptr &&
        account_mark(restored, token.note) != account_mark(latest, token.note))
      found.change.tokens[id] = token;
    return true;
  });
  return found;
}

}  // namespace quorate
