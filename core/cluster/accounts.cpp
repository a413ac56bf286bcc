#include "core/cluster/accounts.hpp"

#include <algorithm>
#include <array>

#include "base/data/bytes.hpp"
#include "base/util/ascii.hpp"
#include "core/cluster/database_info.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kWholeFormat = 1;
constexpr std::uint8_t kChangeFormat = 2;
// Begins the record of a user who has had a grant, or of a token with a database. All other records
// begin with the length of a text, which cannot be this.
constexpr std::uint32_t kRecordMark = 0xFFFF'FFFF;
constexpr std::size_t kMaxNameBytes = 64;
// Every process has all of them in memory, and gets them in one message when it is far behind.
constexpr std::size_t kMaxBytes = 16UL * 1024 * 1024;
// For one user, whose rights travel with each request, and for a whole change in the log.
constexpr std::size_t kMaxEntryBytes = 1024UL * 1024;
constexpr std::uint64_t kRecentChanges = 64;

constexpr std::array<std::string_view, 5> kRoles{"none", "read", "write", "admin",
                                                 "database_admin"};
constexpr std::array<std::string_view, 3> kAccess{"none", "read", "write"};

template <typename Enum, std::size_t Size>
std::optional<Enum> parse(const std::array<std::string_view, Size>& names, std::string_view text) {
  const auto found = std::ranges::find(names, text);
  if (found == names.end()) return std::nullopt;
  return static_cast<Enum>(found - names.begin());
}

template <typename Enum, std::size_t Size>
Enum get_enum(Decoder& in, const std::array<std::string_view, Size>& names) {
  const auto number = in.get<std::uint8_t>();
  if (number < names.size()) return static_cast<Enum>(number);
  in.refuse();
  return {};
}

bool skip_record_mark(Decoder& in) {
  Decoder ahead = in;
  if (ahead.get<std::uint32_t>() != kRecordMark) return false;
  in = ahead;
  return true;
}

void put(Encoder& out, const TableAccess& tables) {
  out.put(static_cast<std::uint32_t>(tables.size()));
  for (const auto& [table, access] : tables) {
    out.put(std::string_view(table));
    out.put(static_cast<std::uint8_t>(access));
  }
}

TableAccess get_table_access(Decoder& in) {
  TableAccess tables;
  const std::uint32_t count = in.get_count(5);
  for (std::uint32_t i = 0; i < count && !in.failed(); ++i) {
    std::string table = in.get_string();
    tables[std::move(table)] = get_enum<Access>(in, kAccess);
  }
  return tables;
}

void put(Encoder& out, const User& user) {
  if (user.has_had_grant) out.put(kRecordMark);
  out.put(std::string_view(user.name));
  out.put(static_cast<std::uint8_t>(user.role));
  out.put(std::string_view(user.password_hash));
  out.put(user.limits.requests_per_second);
  out.put(user.limits.concurrent_requests);
  out.put(user.limits.statement_time_ms);
  put(out, user.tables);
}

User get_user(Decoder& in) {
  const bool is_marked = skip_record_mark(in);
  User user{.name = in.get_string(), .has_had_grant = is_marked};
  user.role = get_enum<UserRole>(in, kRoles);
  user.password_hash = in.get_string();
  user.limits.requests_per_second = in.get<std::uint32_t>();
  user.limits.concurrent_requests = in.get<std::uint32_t>();
  user.limits.statement_time_ms = in.get<std::uint32_t>();
  user.tables = get_table_access(in);
  if (!is_user_name(user.name)) in.refuse();
  return user;
}

void put(Encoder& out, const Token& token) {
  if (token.database) {
    out.put(kRecordMark);
    out.put(*token.database);
  }
  for (const std::string* text : {&token.id, &token.user, &token.hash, &token.note})
    out.put(std::string_view(*text));
  out.put(token.created_ms);
  out.put(token.expires_ms);
}

Token get_token(Decoder& in) {
  Token token;
  if (skip_record_mark(in)) token.database = in.get<DatabaseId>();
  for (std::string* text : {&token.id, &token.user, &token.hash, &token.note})
    *text = in.get_string();
  token.created_ms = in.get<std::int64_t>();
  token.expires_ms = in.get<std::int64_t>();
  return token;
}

void put_account_key(Encoder& out, const std::string& key) {
  out.put(std::string_view(key));
}

void put_account_key(Encoder& out, const GrantKey& key) {
  out.put(std::string_view(key.user));
  out.put(key.database);
}

void get_account_key(Decoder& in, std::string& key) {
  key = in.get_string();
}

void get_account_key(Decoder& in, GrantKey& key) {
  key.user = in.get_string();
  key.database = in.get<DatabaseId>();
  if (!is_user_name(key.user) || !uses_grants(key.database)) in.refuse();
}

void put(Encoder& out, const Grant& grant) {
  put_account_key(out, grant.key);
  out.put(static_cast<std::uint8_t>(grant.role));
  put(out, grant.tables);
}

Grant get_grant(Decoder& in) {
  Grant grant;
  get_account_key(in, grant.key);
  grant.role = get_enum<UserRole>(in, kRoles);
  grant.tables = get_table_access(in);
  return grant;
}

// Writes those that are set, and then, unless the change is whole, the keys of the others.
template <typename Key, typename Account>
void put_all(Encoder& out, const std::map<Key, std::optional<Account>>& all, bool is_whole) {
  const auto removed = static_cast<std::uint32_t>(
      std::ranges::count_if(all, [](const auto& each) { return !each.second; }));
  out.put(static_cast<std::uint32_t>(all.size()) - removed);
  for (const auto& [key, account] : all) {
    if (account) put(out, *account);
  }
  if (is_whole) return;
  out.put(removed);
  for (const auto& [key, account] : all) {
    if (!account) put_account_key(out, key);
  }
}

template <typename Key, typename Account>
std::map<Key, std::optional<Account>> get_all(Decoder& in, Account (*get)(Decoder&),
                                              Key Account::* key, bool is_whole) {
  std::map<Key, std::optional<Account>> all;
  const std::uint32_t set = in.get_count(1);
  for (std::uint32_t i = 0; i < set && !in.failed(); ++i) {
    Account account = get(in);
    std::optional<Account>& place = all[account.*key];
    place = std::move(account);
  }
  const std::uint32_t removed = is_whole ? 0 : in.get_count(1);
  for (std::uint32_t i = 0; i < removed && !in.failed(); ++i) {
    Key removed_key;
    get_account_key(in, removed_key);
    all[removed_key].reset();
  }
  return all;
}

SharedValue<Rights> rights_by_role(UserRole role, const TableAccess& tables,
                                   const UserLimits& limits) {
  if (role_in_database(role) == UserRole::admin) return std::nullopt;
  constexpr std::array kOthers{Access::none, Access::read, Access::write};
  return Rights{.others = kOthers.at(static_cast<std::size_t>(role)),
                .tables = tables,
                .statement_time_ms = limits.statement_time_ms};
}

std::unexpected<Error> too_large(const std::string& what, std::size_t most_bytes) {
  return fail(ErrorCode::limit_exceeded,
              what + " may take " + std::to_string(most_bytes) + " bytes.");
}

}  // namespace

std::string_view to_string(UserRole role) {
  return kRoles.at(static_cast<std::size_t>(role));
}
std::optional<UserRole> parse_role(std::string_view text) {
  return parse<UserRole>(kRoles, text);
}
std::string_view to_string(Access access) {
  return kAccess.at(static_cast<std::size_t>(access));
}
std::optional<Access> parse_access(std::string_view text) {
  return parse<Access>(kAccess, text);
}

const UserGrants& Accounts::grants_of(const std::string& user) const {
  static const UserGrants none;
  const UserGrants* found = grants_.find(user);
  return found == nullptr ? none : *found;
}

std::optional<DatabaseRole> Accounts::role_of(const Login& login) const {
  const User* user = users_.find(login.user);
  const Token* token = tokens_.find(login.token);
  const bool is_valid = user != nullptr && user->password_hash.ends_with(login.password) &&
                        (login.token.empty() || (token != nullptr && token->user == login.user));
  if (!is_valid) return std::nullopt;
  if (token != nullptr && token->database && *token->database != login.database)
    return std::nullopt;
  const bool needs_grant = uses_grants(login.database);
  if (user->role == UserRole::admin || (!needs_grant && !user->has_had_grant))
    return DatabaseRole{.role = role_in_database(user->role), .rights = user->rights()};
  const Grant* grant = grants_of(login.user).find(login.database);
  if (grant == nullptr && needs_grant && !login.is_claimed) return std::nullopt;
  const UserRole role = grant == nullptr ? user->role : grant->role;
  const TableAccess& tables = grant == nullptr ? user->tables : grant->tables;
  if (!allows_anything(role, tables)) return std::nullopt;
  return DatabaseRole{.role = role_in_database(role),
                      .rights = rights_by_role(role, tables, user->limits)};
}

Result<SharedValue<Rights>> Accounts::rights_of(const Login& login) const {
  if (std::optional<DatabaseRole> found = role_of(login)) return std::move(found->rights);
  return fail(ErrorCode::not_permitted, "You may not do this any more: log in again.");
}

void Accounts::apply(const AccountsChange& change) {
  if (change.is_whole) {
    *this = {};
  } else if (change.version == version_ + 1) {
    recent_.set(change.version, change);
    recent_.erase(change.version - kRecentChanges);
  } else if (change.version != version_) {
    recent_ = {};
  }
  version_ = change.version;
  for (const auto& [name, user] : change.users) set_user(name, user);
  for (const auto& [id, token] : change.tokens) set_token(id, token);
  for (const auto& [key, grant] : change.grants) set_grant(key, grant);
}

AccountsChange Accounts::change_since(std::optional<std::uint64_t> version) const {
  AccountsChange change{.version = version_};
  if (version && *version <= version_ && version_ - *version <= recent_.size()) {
    // Of two changes to the same account, insert() keeps the later one.
    for (std::uint64_t each = version_; each > *version; --each) {
      const AccountsChange& step = *recent_.find(each);
      change.users.insert(step.users.begin(), step.users.end());
      change.tokens.insert(step.tokens.begin(), step.tokens.end());
      change.grants.insert(step.grants.begin(), step.grants.end());
    }
    return change;
  }
  change.is_whole = true;
  users_.for_each([&](auto& name, auto& user) { return change.users.emplace(name, user).second; });
  tokens_.for_each([&](auto& id, auto& token) { return change.tokens.emplace(id, token).second; });
  grants_.for_each([&](const std::string&, const UserGrants& all) {
    all.for_each([&](auto, auto& grant) { return change.grants.emplace(grant.key, grant).second; });
    return true;
  });
  return change;
}

bool Accounts::is_lasting_admin(const std::string& name) const {
  const User* user = users_.find(name);
  return user != nullptr && user->role == UserRole::admin &&
         (!user->password_hash.empty() || lasting_tokens_.find(name) != nullptr);
}

void Accounts::set_user(const std::string& name, const std::optional<User>& user) {
  if (is_lasting_admin(name)) --lasting_admins_;
  if (const User* former = users_.find(name)) bytes_ -= encode(*former).size();
  if (user) bytes_ += encode(*user).size();
  user ? users_.set(name, *user) : users_.erase(name);
  if (is_lasting_admin(name)) ++lasting_admins_;
}

void Accounts::set_token(const std::string& id, const std::optional<Token>& token) {
  if (const Token* former = tokens_.find(id)) {
    bytes_ -= encode(*former).size();
    count_lasting(*former, -1);
  }
  if (!token) return tokens_.erase(id);
  bytes_ += encode(*token).size();
  count_lasting(*token, 1);
  tokens_.set(id, *token);
}

void Accounts::set_grant(const GrantKey& key, const std::optional<Grant>& grant) {
  UserGrants all = grants_of(key.user);
  if (const Grant* former = all.find(key.database)) bytes_ -= encode(*former).size();
  if (grant) bytes_ += encode(*grant).size();
  grant ? all.set(key.database, *grant) : all.erase(key.database);
  all.empty() ? grants_.erase(key.user) : grants_.set(key.user, all);
}

// A token with a database cannot manage the cluster.
void Accounts::count_lasting(const Token& token, int step) {
  if (token.expires_ms != 0 || token.database) return;
  if (is_lasting_admin(token.user)) --lasting_admins_;
  const int* former = lasting_tokens_.find(token.user);
  const int count = (former == nullptr ? 0 : *former) + step;
  count == 0 ? lasting_tokens_.erase(token.user) : lasting_tokens_.set(token.user, count);
  if (is_lasting_admin(token.user)) ++lasting_admins_;
}

SharedValue<Rights> User::rights() const {
  return rights_by_role(role, tables, limits);
}

bool allows_anything(UserRole role, const TableAccess& tables) {
  const auto allows = [](const auto& table) { return table.second != Access::none; };
  return role != UserRole::none || std::ranges::any_of(tables, allows);
}

bool is_user_name(std::string_view text) {
  const auto is_allowed = [](char c) {
    return is_letter_or_digit(c) || c == '-' || c == '_' || c == '.' || c == '@';
  };
  return !text.empty() && text.size() <= kMaxNameBytes && std::ranges::all_of(text, is_allowed);
}

std::string encode(const AccountsChange& change) {
  Encoder out;
  out.put(change.is_whole ? kWholeFormat : kChangeFormat);
  out.put(change.version);
  put_all(out, change.users, change.is_whole);
  put_all(out, change.tokens, change.is_whole);
  if (!change.grants.empty()) put_all(out, change.grants, change.is_whole);
  return out.take();
}

Result<AccountsChange> decode_accounts_change(std::string_view bytes) {
  if (bytes.empty()) return AccountsChange{.is_whole = true};
  Decoder in(bytes);
  const auto format = in.get<std::uint8_t>();
  if (format != kWholeFormat && format != kChangeFormat) in.refuse();
  AccountsChange change{.version = in.get<std::uint64_t>(), .is_whole = format == kWholeFormat};
  change.users = get_all(in, get_user, &User::name, change.is_whole);
  change.tokens = get_all(in, get_token, &Token::id, change.is_whole);
  if (!in.at_end()) {
    change.grants = get_all(in, get_grant, &Grant::key, change.is_whole);
    if (change.grants.empty()) in.refuse();
  }
  if (in.failed() || !in.at_end())
    return fail(ErrorCode::corrupt, "The users and tokens of the cluster cannot be read.");
  return change;
}

std::string encode(const Accounts& accounts) {
  return encode(accounts.change_since(std::nullopt));
}

Result<Accounts> decode_accounts(std::string_view bytes, Accounts before) {
  const auto change = decode_accounts_change(bytes);
  if (!change) return fail(change);
  before.apply(*change);
  return before;
}

std::string encode(const User& user) {
  Encoder out;
  put(out, user);
  return out.take();
}

std::string encode(const Token& token) {
  Encoder out;
  put(out, token);
  return out.take();
}

std::string encode(const Grant& grant) {
  Encoder out;
  put(out, grant);
  return out.take();
}

std::string to_string(const GrantKey& key) {
  return key.user + ' ' + database_id_text(key.database);
}

std::string join_accounts(std::uint64_t version, const std::vector<std::string>& users,
                          const std::vector<std::string>& tokens,
                          const std::vector<std::string>& grants) {
  Encoder out;
  out.put(kWholeFormat);
  out.put(version);
  std::string bytes;
  for (const std::vector<std::string>* records : {&users, &tokens, &grants}) {
    if (records == &grants && grants.empty()) break;
    out.put(static_cast<std::uint32_t>(records->size()));
    bytes += std::exchange(out, {}).take();
    for (const std::string& record : *records) bytes += record;
  }
  return bytes;
}

Result<void> check_is_next(const Accounts& current, const AccountsChange& change) {
  if (change.version == current.version() + 1) return {};
  return fail(ErrorCode::precondition_failed,
              "Somebody else has changed the users or tokens at the same time. Try again.");
}

Result<void> check_accounts_change(const Accounts& current, std::string_view change) {
  const auto decoded = decode_accounts_change(change);
  if (!decoded) return fail(decoded);
  if (auto fits = check_is_next(current, *decoded); !fits) return fail(fits);
  for (const auto& [name, user] : decoded->users) {
    if (user && encode(*user).size() > kMaxEntryBytes) return too_large("A user", kMaxEntryBytes);
  }
  for (const auto& [key, grant] : decoded->grants) {
    if (grant && encode(*grant).size() > kMaxEntryBytes)
      return too_large("A user's permissions in one database", kMaxEntryBytes);
  }
  Accounts next = current;
  next.apply(*decoded);
  if (next.bytes() > kMaxBytes) return too_large("All users and tokens together", kMaxBytes);
  return {};
}

}  // namespace quorate
