#include "core/cluster/accounts.hpp"

#include <doctest/doctest.h>

#include "core/wire/wire_codec.hpp"

namespace quorate {
namespace {

Accounts sample() {
  AccountsChange all{.version = 7, .is_whole = true};
  all.users["ada"] = User{.name = "ada", .role = UserRole::admin, .password_hash = "$argon2id$x"};
  all.users["app"] = User{.name = "app",
                          .role = UserRole::read,
                          .tables = {{"orders", Access::write}, {"Salaries", Access::none}},
                          .limits = {.requests_per_second = 5, .statement_time_ms = 100}};
  all.tokens["t1"] = Token{
      .id = "t1", .user = "app", .hash = "00ff", .note = "n", .created_ms = 1, .expires_ms = 2};
  Accounts accounts;
  accounts.apply(all);
  return accounts;
}

AccountsChange adding(const Accounts& accounts, const Token& token) {
  return {.version = accounts.version() + 1, .tokens = {{token.id, token}}};
}

TEST_CASE("accounts keep every field, and damaged ones are refused") {
  const AccountsChange removal{.version = 8,
                               .users = {{"app", std::nullopt}, {"bob", User{.name = "bob"}}},
                               .tokens = {{"t1", std::nullopt}}};
  for (const AccountsChange& change : {sample().change_since(std::nullopt), removal}) {
    const std::string bytes = encode(change);
    CHECK(decode_accounts_change(bytes) == change);
    for (std::size_t size = 1; size < bytes.size(); ++size)
      CHECK_FALSE(decode_accounts(bytes.substr(0, size)));
  }
  CHECK(decode_accounts("")->version() == 0);
}

TEST_CASE("records that are stored one by one join to the whole") {
  const Accounts all = sample();
  CHECK(join_accounts(7, {encode(*all.users().find("ada")), encode(*all.users().find("app"))},
                      {encode(*all.tokens().find("t1"))}) == encode(all));
}

TEST_CASE("a process that is a little behind gets only what it lacks") {
  Accounts accounts = sample();
  std::vector<Accounts> versions;
  for (int i = 0; i < 100; ++i) {
    versions.push_back(accounts);
    AccountsChange change = adding(accounts, {.id = "n" + std::to_string(i), .user = "ada"});
    if (i % 3 == 0) change.tokens["n" + std::to_string(i - 1)].reset();
    accounts.apply(change);
  }
  versions.push_back(accounts);
  for (const Accounts& former : versions) {
    const AccountsChange change = accounts.change_since(former.version());
    CHECK(change.is_whole == (accounts.version() - former.version() > 64));
    const Accounts followed = decode_accounts(encode(change), former).value();
    CHECK(encode(followed) == encode(accounts));
    CHECK(followed.bytes() == accounts.bytes());
  }
  CHECK(accounts.change_since(accounts.version()).tokens.empty());
  CHECK(accounts.change_since(accounts.version() + 1).is_whole);
}

TEST_CASE("an admin lasts with a password or a token that does not expire") {
  Accounts accounts = sample();
  CHECK(accounts.has_lasting_admin());
  accounts.apply({.users = {{"ada", User{.name = "ada", .role = UserRole::admin}}}});
  accounts.apply(adding(accounts, {.id = "a", .user = "ada", .expires_ms = 1}));
  accounts.apply(adding(accounts, {.id = "b", .user = "app"}));
  CHECK_FALSE(accounts.has_lasting_admin());
  accounts.apply(adding(accounts, {.id = "c", .user = "ada"}));
  accounts.apply(adding(accounts, {.id = "d", .user = "ada"}));
  accounts.apply({.tokens = {{"c", std::nullopt}}});
  CHECK(accounts.has_lasting_admin());
  accounts.apply({.users = {{"ada", std::nullopt}}, .tokens = {{"d", std::nullopt}}});
  CHECK_FALSE(accounts.has_lasting_admin());
}

TEST_CASE("whoever could not log in any more is refused") {
  const Accounts accounts = sample();
  const auto rights = accounts.users().find("app")->rights();
  CHECK(accounts.rights_of({.user = "ada"}).value() == std::nullopt);
  CHECK(accounts.rights_of({.user = "ada", .password = "id$x"}).value() == std::nullopt);
  CHECK(accounts.rights_of({.user = "app", .token = "t1"}).value() == rights);
  for (const Login& login :
       {Login{}, Login{.user = "eve"}, Login{.user = "app", .token = "t2"},
        Login{.user = "ada", .token = "t1"}, Login{.user = "ada", .password = "id$y"}}) {
    const auto refused = accounts.rights_of(login);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == ErrorCode::not_permitted);
  }
}

TEST_CASE("a change of the accounts must follow the latest version, and stay within the limits") {
  const auto refusal = [](const AccountsChange& change) {
    const auto entry = check_accounts_change(sample(), encode(change));
    return entry ? std::nullopt : std::optional(entry.error().code);
  };
  CHECK(refusal({.version = 7}) == ErrorCode::precondition_failed);
  const AccountsChange large = adding(sample(), {.id = "t", .note = std::string(2'000'000, 'x')});
  CHECK(refusal(large) == std::nullopt);
  CHECK(refusal(adding(sample(), {.id = "t", .note = std::string(17UL << 20, 'x')})) ==
        ErrorCode::limit_exceeded);
  const User wide{.name = "w", .tables = {{std::string(2'000'000, 'x'), Access::read}}};
  CHECK(refusal({.version = 8, .users = {{"w", wide}}}) == ErrorCode::limit_exceeded);
}

constexpr DatabaseId kShop = 0xF000'0000'0000'0001;
constexpr DatabaseId kBlog = 2;

AccountsChange granting(const Accounts& accounts, const Grant& grant) {
  return {.version = accounts.version() + 1, .grants = {{grant.key, grant}}};
}

// `bob` writes to the shop and has nothing else; `app` also administers the blog.
Accounts sample_with_grants() {
  Accounts all = sample();
  all.apply({.version = 8, .users = {{"bob", User{.name = "bob", .has_had_grant = true}}}});
  all.apply(granting(
      all, {.key = {"bob", kShop}, .role = UserRole::write, .tables = {{"t", Access::none}}}));
  all.apply(granting(all, {.key = {"app", kBlog}, .role = UserRole::admin}));
  all.apply(adding(all, {.id = "t2", .user = "ada", .database = kShop}));
  return all;
}

std::string role_text(const Accounts& accounts, const Login& login) {
  const std::optional<DatabaseRole> found = accounts.role_of(login);
  CHECK(accounts.rights_of(login).has_value() == found.has_value());
  return found ? std::string(to_string(found->role)) : "nothing";
}

TEST_CASE("accounts without grants have the bytes of release 0.3") {
  using std::string_literals::operator""s;
  const AccountsChange change{.version = 1,
                              .users = {{"a", User{.name = "a", .role = UserRole::read}}},
                              .tokens = {{"t", Token{.id = "t", .user = "a"}}}};
  const auto zeros = [](std::size_t count) { return std::string(count, '\0'); };
  const std::string one = "\1\0\0\0"s;
  CHECK(encode(change) == "\2\1" + zeros(7) + one + one + "a\1" + zeros(20) + zeros(4) + one + one +
                              "t" + one + "a" + zeros(24) + zeros(4));
}

TEST_CASE("grants and limited tokens keep every field, also as single records") {
  Accounts all = sample_with_grants();
  CHECK(decode_accounts_change(encode(all)) == all.change_since(std::nullopt));
  const auto records = [](const auto& map, std::vector<std::string> found = {}) {
    map.for_each([&](auto&, auto& each) { return !found.emplace_back(encode(each)).empty(); });
    return found;
  };
  CHECK(join_accounts(all.version(), records(all.users()), records(all.tokens()),
                      records(all.grants_of("bob"), records(all.grants_of("app")))) == encode(all));
  all.apply({.version = all.version() + 1, .grants = {{{"bob", kShop}, std::nullopt}}});
  const Accounts followed = decode_accounts(encode(all.change_since(7)), sample()).value();
  CHECK(encode(followed) == encode(all));
  CHECK(followed.bytes() == decode_accounts(encode(all))->bytes());
  CHECK(followed.grants().size() == 1);
  CHECK_FALSE(decode_accounts_change(encode(granting(all, {.key = {"bob", kMainDatabase}}))));
}

TEST_CASE("a role holds in its own database only") {
  Accounts all = sample_with_grants();
  CHECK(role_text(all, {.user = "bob", .database = kShop}) == "write");
  CHECK(all.rights_of({.user = "bob", .database = kShop}).value()->on("t") == Access::none);
  CHECK(role_text(all, {.user = "bob", .database = kBlog}) == "nothing");
  CHECK(role_text(all, {.user = "bob"}) == "nothing");
  CHECK(role_text(all, {.user = "app"}) == "read");
  CHECK(role_text(all, {.user = "app", .database = kShop}) == "nothing");
  CHECK(all.rights_of({.user = "app", .database = kBlog}).value() == std::nullopt);
  CHECK(role_text(all, {.user = "ada", .database = kBlog}) == "admin");
  all.apply({.grants = {{{"bob", kShop}, std::nullopt}}});
  CHECK(role_text(all, {.user = "bob", .database = kShop}) == "nothing");
  CHECK(role_text(all, {.user = "bob"}) == "nothing");
}

TEST_CASE("a claim takes the permissions in main to a database without a grant") {
  const Accounts all = sample_with_grants();
  CHECK(role_text(all, {.user = "app", .database = kShop, .is_claimed = true}) == "read");
  CHECK(role_text(all, {.user = "app", .database = kBlog, .is_claimed = true}) == "admin");
  CHECK(role_text(all, {.user = "bob", .database = kBlog, .is_claimed = true}) == "nothing");
}

TEST_CASE("a token with a database is good for no other, and keeps no admin in") {
  Accounts all = sample_with_grants();
  CHECK(role_text(all, {.user = "ada", .token = "t2", .database = kShop}) == "admin");
  CHECK(role_text(all, {.user = "ada", .token = "t2", .database = kBlog}) == "nothing");
  CHECK(role_text(all, {.user = "ada", .token = "t2"}) == "nothing");
  all.apply({.users = {{"ada", User{.name = "ada", .role = UserRole::admin}}}});
  CHECK_FALSE(all.has_lasting_admin());
}

TEST_CASE("the entry of a user's ten thousandth grant is as small as that of the first") {
  Accounts all = sample();
  std::size_t first_bytes = 0;
  for (DatabaseId id = 1; id <= 10'000; ++id) {
    all.apply(granting(all, {.key = {"app", id}, .role = UserRole::read}));
    if (id == 1) first_bytes = encode(all.change_since(all.version() - 1)).size();
  }
  CHECK(encode(all.change_since(all.version() - 1)).size() == first_bytes);
  CHECK(all.bytes() < 250'000);
  CHECK(role_text(all, {.user = "app", .database = 10'000}) == "read");
}

TEST_CASE("the right to a table counts before that of the role") {
  const Rights rights = *sample().users().find("app")->rights();
  CHECK(rights.on("ORDERS") == Access::write);
  CHECK(rights.on("salaries") == Access::none);
  CHECK(rights.on("items") == Access::read);
  CHECK_FALSE(rights.everywhere(Access::read));
  CHECK(rights.statement_time_ms == 100);
  CHECK_FALSE(sample().users().find("ada")->rights());
}

}  // namespace
}  // namespace quorate
