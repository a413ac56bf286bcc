// Who may use a cluster: users, their grants in databases, and tokens that act for them. The log
// carries each change, and every data node stores the result. Plain values; nothing here checks a
// password.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "base/util/persistent_map.hpp"
#include "base/util/shared_value.hpp"
#include "protocol/databases/database_id.hpp"
#include "protocol/sql/rights.hpp"

namespace quorate {

// `read` and `write` apply to all tables of a database that have no exception. An admin may do
// everything in it. An admin of `main` is an admin of the cluster, and of all its databases.
// `database_admin` is an admin of `main` alone. It is never in
// a Grant or a DatabaseRole.
enum class UserRole : std::uint8_t { none, read, write, admin, database_admin };

inline UserRole role_in_database(UserRole role) {
  return role == UserRole::database_admin ? UserRole::admin : role;
}

std::string_view to_string(UserRole role);
std::optional<UserRole> parse_role(std::string_view text);
std::string_view to_string(Access access);
std::optional<Access> parse_access(std::string_view text);

// 0 means no limit.
struct UserLimits {
  std::uint32_t requests_per_second = 0;
  std::uint32_t concurrent_requests = 0;
  std::uint32_t statement_time_ms = 0;
  bool operator==(const UserLimits&) const = default;
};

struct User {
  // See is_user_name().
  std::string name;
  // These two are for `main`.
  UserRole role = UserRole::none;
  TableAccess tables = {};
  UserLimits limits = {};
  // As libsodium writes it. Empty: the user has no password.
  std::string password_hash = {};
  // Set with their first grant, and for good. Such a user reaches `main` only with a permission
  // there, so losing the last grant opens nothing.
  bool has_had_grant = false;
  bool operator==(const User&) const = default;

  // Returns nullopt for an admin, who may do everything.
  SharedValue<Rights> rights() const;
};

// Whether permissions in this database come from grants and claims, not from the user's own role.
inline bool uses_grants(DatabaseId id) {
  return id != kMainDatabase;
}

struct GrantKey {
  std::string user;
  DatabaseId database = kMainDatabase;
  auto operator<=>(const GrantKey&) const = default;
};

// What a user may do in one database other than `main`. It is a record of its own, so that changing
// one costs the same however many the user has.
struct Grant {
  GrantKey key;
  UserRole role = UserRole::none;
  TableAccess tables = {};
  bool operator==(const Grant&) const = default;
};

using UserGrants = PersistentMap<DatabaseId, Grant>;

// What a login may do in its database.
struct DatabaseRole {
  UserRole role = UserRole::none;
  // nullopt for an admin.
  SharedValue<Rights> rights = {};
};

struct Token {
  std::string id;
  std::string user;
  // Digest of the secret part, in hexadecimal digits.
  std::string hash = {};
  // What its owner wrote about it.
  std::string note = {};
  // Unix time in milliseconds. 0: never.
  std::int64_t created_ms = 0;
  std::int64_t expires_ms = 0;
  // The only database that it is good for. nullopt: it has all of its user's permissions.
  std::optional<DatabaseId> database = {};
  bool operator==(const Token&) const = default;
};

// Users by name, tokens by id, and grants that are added or replaced, or, with nullopt, removed.
struct AccountsChange {
  // Of the accounts that result from it.
  std::uint64_t version = 0;
  // All others are removed.
  bool is_whole = false;
  std::map<std::string, std::optional<User>> users = {};
  std::map<std::string, std::optional<Token>> tokens = {};
  std::map<GrantKey, std::optional<Grant>> grants = {};
  bool operator==(const AccountsChange&) const = default;
};

// Copies share their content, so neither a copy nor a change costs more with many accounts.
class Accounts {
 public:
  // Counts the changes. A change fails unless it leads to the next version. 0: nobody has ever been
  // added, so there is nobody to tell apart.
  std::uint64_t version() const { return version_; }
  const PersistentMap<std::string, User>& users() const { return users_; }
  const PersistentMap<std::string, Token>& tokens() const { return tokens_; }
  // By user; only those who have any.
  const PersistentMap<std::string, UserGrants>& grants() const { return grants_; }
  const UserGrants& grants_of(const std::string& user) const;
  // The size of all records when they are encoded.
  std::size_t bytes() const { return bytes_; }
  // Whether an admin has a password, or a token that does not expire.
  bool has_lasting_admin() const { return lasting_admins_ != 0; }

  // Returns what the user who has logged in like this may do now in the login's database; nullopt
  // if they have no role there, or could not log in any more.
  std::optional<DatabaseRole> role_of(const Login& login) const;
  // The same for the rights alone; nullopt for an admin of that database. Error: not_permitted.
  Result<SharedValue<Rights>> rights_of(const Login& login) const;

  void apply(const AccountsChange& change);
  // Returns the change that leads here from that version: a whole one, unless the version is
  // recent.
  AccountsChange change_since(std::optional<std::uint64_t> version) const;

 private:
  bool is_lasting_admin(const std::string& name) const;
  void set_user(const std::string& name, const std::optional<User>& user);
  void set_token(const std::string& id, const std::optional<Token>& token);
  void set_grant(const GrantKey& key, const std::optional<Grant>& grant);
  void count_lasting(const Token& token, int step);

  std::uint64_t version_ = 0;
  PersistentMap<std::string, User> users_;
  PersistentMap<std::string, Token> tokens_;
  PersistentMap<std::string, UserGrants> grants_;
  // The latest changes, by version.
  PersistentMap<std::uint64_t, AccountsChange> recent_;
  // For each user who has any, the number of tokens that do not expire.
  PersistentMap<std::string, int> lasting_tokens_;
  int lasting_admins_ = 0;
  std::size_t bytes_ = 0;
};

// Whether the role, or an exception to it, allows anything.
bool allows_anything(UserRole role, const TableAccess& tables);

// Returns true for 1 to 64 letters, digits, '-', '_', '.' and '@'.
bool is_user_name(std::string_view text);

std::string encode(const AccountsChange& change);
// Empty text stands for no accounts at all. Error: corrupt.
Result<AccountsChange> decode_accounts_change(std::string_view bytes);

// Encodes them as a whole change.
std::string encode(const Accounts& accounts);
// Returns the accounts after an encoded change. Error: corrupt.
Result<Accounts> decode_accounts(std::string_view bytes, Accounts before = {});

// For storage that keeps each record by itself.
std::string encode(const User& user);
std::string encode(const Token& token);
std::string encode(const Grant& grant);
// Such texts sort like the keys.
std::string to_string(const GrantKey& key);
// Joins such records to what encode(Accounts) returns.
std::string join_accounts(std::uint64_t version, const std::vector<std::string>& users,
                          const std::vector<std::string>& tokens,
                          const std::vector<std::string>& grants = {});

// Error: precondition_failed, unless the change leads to the next version.
Result<void> check_is_next(const Accounts& current, const AccountsChange& change);

// Checks an encoded change to the current accounts. Errors: precondition_failed (somebody else has
// changed the accounts), limit_exceeded, corrupt.
Result<void> check_accounts_change(const Accounts& current, std::string_view change);

}  // namespace quorate
