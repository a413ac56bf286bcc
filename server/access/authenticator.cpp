#include "server/access/authenticator.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/co_spawn.hpp>

#include "base/json/base64.hpp"
#include "base/secrets/secrets.hpp"
#include "base/util/ascii.hpp"
#include "base/util/unix_time.hpp"
#include "core/cluster/database_info.hpp"
#include "server/access/database_roles.hpp"
#include "server/access/jwt_verifier.hpp"
#include "server/http/async_waiting.hpp"
#include "server/http/await_result.hpp"
#include "server/http/client_network.hpp"
#include "server/http/problem.hpp"
#include "server/http/proxy_marks.hpp"

namespace quorate {

namespace asio = boost::asio;

namespace {

constexpr std::chrono::seconds kLongestWaitOfAddress{60};
// Others can make a user wait by guessing the password.
constexpr std::chrono::seconds kLongestWaitOfUser{5};
constexpr std::chrono::milliseconds kLookTime{5};
constexpr std::chrono::seconds kPatience{3};

// No user can have this name.
constexpr std::string_view kFileAdmin = "admin (file)";

constexpr std::string_view kLogIn =
    "Log in: send a token as `Authorization: Bearer TOKEN`, or a user's name and password with "
    "Basic authentication.";

constexpr std::string_view kOnlyOwnUser =
    "There are no users yet, so only root and the system user of this server may use it. Create "
    "one "
    "with `sudo quorate user set NAME --role admin --password`.";

constexpr std::string_view kTokenIsElsewhere =
    "Another node has an admin token, so you must log in, but this node lacks that token and there "
    "are no users. Start this node with --admin-token-file, or create a user through the other.";

// Returns the rest after the scheme, which is compared without case; nullopt for another scheme.
std::optional<std::string_view> after_scheme(std::string_view header, std::string_view scheme) {
  if (header.size() <= scheme.size() || header[scheme.size()] != ' ') return std::nullopt;
  if (!equal_ignoring_case(header.substr(0, scheme.size()), scheme)) return std::nullopt;
  header.remove_prefix(scheme.size());
  header.remove_prefix(std::min(header.find_first_not_of(' '), header.size()));
  return header;
}

// A web page can reach this machine under a name of its own domain (DNS rebinding). Addresses and
// names without a dot cannot be such a domain.
bool names_other_host(std::string_view host) {
  host = host.substr(0, host.rfind(':'));
  return host.contains('.') && host.find_first_not_of("0123456789.") != std::string_view::npos;
}

// Whether a proxy or a web page has sent this. On this machine, they bring the whole world with
// them.
bool comes_from_afar(const HttpRequest& request) {
  return has_proxy_marks(request) || names_other_host(request.headers.find("Host"));
}

using TimePoint = std::chrono::steady_clock::time_point;

// The node that runs a query or a transaction checks the rights again, but what the other requests
// do depends on this check alone.
bool must_ask_leader(Permission needed) {
  return is_of_admins(needed) || needed == Permission::all_tables;
}

bool is_in_main(const HttpRequest& request) {
  return request.database_id == kMainDatabase;
}

// Whether the request is for a database in which its client has no role.
bool is_for_hidden(const Authenticator::Found& found, const HttpRequest& request,
                   Permission needed) {
  if (!found || found->has_role) return false;
  return !is_in_main(request) || needed == Permission::user || needed == Permission::all_tables ||
         needed == Permission::database_admin;
}

// Whether newer accounts could reverse this refusal. Clients take a refusal as final.
bool may_be_outdated(const Authenticator::Found& found, const HttpRequest& request,
                     Permission needed) {
  if (found) return is_for_hidden(found, request, needed) || !check_permission(*found, needed);
  constexpr unsigned kUnauthorized = 401;
  const bool logs_in =
      !request.headers.find("Authorization").empty() || !request.certificate.empty();
  return logs_in && found.error().status == kUnauthorized;
}

// `time` is 0 if only too many others want to log in.
HttpResponse wait_first(std::chrono::seconds time, const HttpRequest& request) {
  const std::string why = time.count() == 0 ? "Too many clients are logging in. Retry shortly."
                                            : "Too many attempts to log in have failed. Wait " +
                                                  std::to_string(time.count()) + " s.";
  HttpResponse response = problem_response(HttpProblem::too_many_logins, why, request.context.id,
                                           outcome_unseen(request));
  time = std::max(time, std::chrono::seconds(1));
  for (auto& [name, value] : response.headers) {
    if (name == "Retry-After") value = std::to_string(time.count());
  }
  return response;
}

// What counts as one client.
std::string client_key(const HttpRequest& request) {
  return "from " + network_of(request.client);
}

HttpResponse unknown_users(const HttpRequest& request) {
  return problem_response(
      Error{.code = ErrorCode::no_leader,
            .message = "This process hears from no leader, so it does not know who may log in."},
      request.context.id);
}

}  // namespace

struct Authenticator::PasswordLogin {
  std::string name;
  std::string password;
  // Of the right password. Empty if there is no such user, or they have none.
  std::string hash = {};

  // Of somebody whose password is right.
  quorate::Login login() const {
    constexpr std::size_t kEnd = 15;
    return {.user = name, .password = hash.substr(hash.size() - std::min(kEnd, hash.size()))};
  }
};

// Who sent an earlier request on the same connection. Checking a token or a JWT again each time
// would take longer than many a query.
struct Authenticator::RecentLogin {
  KnownAccounts accounts;
  // Empty if the connection's certificate was enough.
  std::string header;
  std::string client;
  TimePoint until;
  Identity identity;

  // A proxy may send requests of different clients on one connection, so the comparison tells
  // nobody how much of a header is right.
  bool is_of(const HttpRequest& request, std::string_view sent, const KnownAccounts& now) const {
    return now == accounts && is_same(sent, header) && request.client == client &&
           request.database_id == identity.login->database &&
           std::chrono::steady_clock::now() < until;
  }
};

Authenticator::Authenticator(Cluster& cluster, const AuditLog& audit, AccessOptions options)
    : cluster_(cluster), audit_(audit), options_(std::move(options)) {}

// Users may have been added or removed while this process was down, so it first waits to hear from
// a leader. If there is none, it goes on with the users that it knows; but that there are none must
// be certain, because then everybody may do everything. Returns null if it has to wait.
Authenticator::KnownAccounts Authenticator::certain_accounts() {
  if (!is_settled_) {
    // While only `main` is awaited, the users are known.
    const Result<void> ready = cluster_.check_ready();
    if (ready || ready.error().code == ErrorCode::not_supported)
      is_settled_ = cluster_.known_accounts() != nullptr;
  }
  KnownAccounts known = cluster_.known_accounts();
  if (is_settled_) return known;
  const bool is_cut_off = std::chrono::steady_clock::now() - started_ >= kPatience;
  return known && known->version() != 0 && is_cut_off ? known : nullptr;
}

asio::awaitable<Authenticator::KnownAccounts> Authenticator::accounts() {
  KnownAccounts known;
  const TimePoint latest = std::chrono::steady_clock::now() + kPatience;
  while (!known && std::chrono::steady_clock::now() < latest) {
    co_await async_sleep(kLookTime);
    known = certain_accounts();
  }
  co_return known;
}

std::optional<Authenticator::Found> Authenticator::identify_at_once(const HttpRequest& request,
                                                                    Permission needed) {
  if (options_.is_open_to_all) return Identity{};
  const std::string_view header = request.headers.find("Authorization");
  if (const std::optional<std::string_view> token = after_scheme(header, "Bearer")) {
    const auto is_token = [&](const std::string& own) {
      return !own.empty() && is_same(*token, own);
    };
    const bool is_root = is_token(options_.root_token);
    if (is_root || is_token(options_.admin_token)) {
      const std::string user = is_root ? options_.root_name : std::string(kFileAdmin);
      note_login(request, user, "file");
      return Identity{.user = user};
    }
  }
  const bool logs_in = !header.empty() || !request.certificate.empty();
  if (const KnownAccounts known = certain_accounts()) {
    if (known->version() != 0) has_users_ = true;
    // The first user may be too new for this process.
    if (must_ask_leader(needed) || (known->version() == 0 && logs_in)) return std::nullopt;
    FirstLook look = identify_among(known, request);
    Found* const found = std::get_if<Found>(&look);
    // So may their grant.
    if (found == nullptr || is_for_hidden(*found, request, needed)) return std::nullopt;
    return std::move(*found);
  }
  const KnownAccounts own = cluster_.known_accounts();
  const bool knows_of_users = has_users_ || (own && own->version() != 0);
  if (!options_.is_local || knows_of_users || is_settled_) return std::nullopt;
  if (needed == Permission::status) return Identity{.role = UserRole::none, .rights = Rights{}};
  // Without data, it could only pass the request on to nodes that may have an admin token.
  const bool is_of_users = needed == Permission::user || needed == Permission::login;
  if (is_of_users && own && needs_no_users() && !logs_in && !comes_from_afar(request) &&
      request.is_of_own_user)
    return Identity{.role = UserRole::none, .login = Login{}};
  return std::nullopt;
}

// A provider may sign with a key as soon as it has published it.
asio::awaitable<void> Authenticator::wait_for_key(const HttpRequest& request) {
  const auto token = after_scheme(request.headers.find("Authorization"), "Bearer");
  const std::shared_ptr<JwtVerifier> jwt = options_.jwt();
  if (!token || !jwt || !jwt->lacks_key_of(*token)) co_return;
  // Anybody can make up a key, so most connections stay free for others.
  const std::size_t most = std::max<std::size_t>(options_.concurrent_logins / 2, 1);
  const SharedSlots::Slot slot = key_waits_.take(client_key(request), most);
  if (slot) co_await jwt->renew_keys();
}

asio::awaitable<Authenticator::Found> Authenticator::identify(const HttpRequest& request,
                                                              Permission needed) {
  if (std::optional<Found> found = identify_at_once(request, needed)) co_return std::move(*found);
  co_await wait_for_key(request);
  KnownAccounts known = certain_accounts();
  if (!known) known = co_await accounts();
  // Its own copy is no newer than what it knows about users.
  if (!known && needs_no_users() && needed == Permission::all_tables)
    known = cluster_.known_accounts();
  // Without a leader, it still has to be seen how the nodes are.
  if (!known && needed == Permission::status && needs_no_users() && !has_users_)
    co_return Identity{.role = UserRole::none, .login = Login{}};
  if (!known) co_return std::unexpected(unknown_users(request));
  // This process may lag behind. Without a leader, it goes on with what it knows, but not if it
  // could then wait for a leader with the request of somebody who was removed.
  const TimePoint until = std::chrono::steady_clock::now() + kPatience;
  const auto ask = [this](auto done) { cluster_.latest_accounts(std::move(done)); };
  auto latest = co_await await_result<KnownAccounts>(until, ask);
  while (!latest && is_of_admins(needed) && std::chrono::steady_clock::now() < until) {
    co_await async_sleep(kLookTime);
    latest = co_await await_result<KnownAccounts>(until, ask);
  }
  if (!latest && is_of_admins(needed)) co_return std::unexpected(unknown_users(request));
  if (latest && (*latest)->version() > known->version()) known = *latest;
  Found found = co_await check_login(known, request);
  if (!latest && may_be_outdated(found, request, needed))
    co_return std::unexpected(unknown_users(request));
  co_return unless_hidden(std::move(found), *known, request, needed);
}

asio::awaitable<Authenticator::Found> Authenticator::check_login(KnownAccounts known,
                                                                 const HttpRequest& request) {
  FirstLook look = identify_among(known, request);
  if (auto* given = std::get_if<PasswordLogin>(&look))
    co_return co_await check_password(known, request, std::move(*given));
  if (const auto* why = std::get_if<Refusal>(&look)) co_return refuse(request, *why);
  co_return std::get<Found>(std::move(look));
}

Authenticator::FirstLook Authenticator::identify_among(const KnownAccounts& accounts,
                                                       const HttpRequest& request) {
  if (accounts->version() == 0 && needs_no_users()) {
    if (!comes_from_afar(request) && request.is_of_own_user)
      return Found(Identity{.login = Login{}});
    if (!comes_from_afar(request)) {
      return Found(std::unexpected(problem_response(HttpProblem::unauthenticated, kOnlyOwnUser,
                                                    request.context.id, outcome_unseen(request))));
    }
    return Found(std::unexpected(
        problem_response(HttpProblem::unauthenticated,
                         "This request came through a proxy or a web page, and there are no users "
                         "yet. Create an admin "
                         "on the machine of this server: PUT /v1/users/{name}.",
                         request.context.id)));
  }
  const std::string_view header = request.headers.find("Authorization");
  if (accounts->version() == 0 && !has_admin_token() && options_.peer_has_admin_token()) {
    if (!header.empty()) return Refusal{.user = "", .detail = std::string(kTokenIsElsewhere)};
    return Found(std::unexpected(problem_response(HttpProblem::unauthenticated, kTokenIsElsewhere,
                                                  request.context.id, outcome_unseen(request))));
  }
  const auto* const recent = static_cast<const RecentLogin*>(request.login.get());
  if (recent != nullptr && recent->is_of(request, header, accounts)) return Found(recent->identity);
  if (request.headers.count("Authorization") > 1)
    return Refusal{.user = "", .detail = "The request has more than one Authorization header."};
  // TLS has checked that the client holds the certificate's key.
  const bool has_certificate = header.empty() && !request.certificate.empty();
  if (has_certificate && request.certificate_expires_s <= unix_ms() / 1'000)
    return Refusal{.user = request.certificate, .detail = "Your certificate has expired."};
  if (has_certificate)
    return log_in(accounts, {.user = request.certificate}, "certificate", request);
  if (const std::optional<std::string_view> token = after_scheme(header, "Bearer"))
    return check_token(accounts, *token, request);
  if (const std::optional<std::string_view> encoded = after_scheme(header, "Basic"))
    return check_basic(accounts, *encoded, request);
  return Found(std::unexpected(problem_response(HttpProblem::unauthenticated, kLogIn,
                                                request.context.id, outcome_unseen(request))));
}

bool Authenticator::accepts_database_claims() const {
  const std::shared_ptr<JwtVerifier> jwt = options_.jwt();
  return jwt && jwt->has_database_claims();
}

// The client has proved to be this user, or to have this JWT. `credential` says how. Other nodes
// see only the login, and check it again like any other.
Authenticator::FirstLook Authenticator::log_in(const KnownAccounts& accounts, Login login,
                                               std::string_view credential,
                                               const HttpRequest& request,
                                               std::chrono::milliseconds recent,
                                               SharedValue<JwtLogin> jwt) {
  const std::string given = login.user;
  Result<Identity> found = identity_in(*accounts, std::move(login), std::move(jwt),
                                       request.database_id, request.database_name);
  if (!found) return Refusal{.user = given, .detail = found.error().message};
  Identity& identity = *found;
  const std::string_view user = identity.login->user;
  note_login(request, identity.user, credential, identity.user == user ? "" : user);
  request.login = std::make_shared<const RecentLogin>(
      RecentLogin{.accounts = accounts,
                  .header = std::string(request.headers.find("Authorization")),
                  .client = request.client,
                  .until = std::chrono::steady_clock::now() + recent,
                  .identity = identity});
  return Found(std::move(identity));
}

Authenticator::FirstLook Authenticator::check_token(const KnownAccounts& accounts,
                                                    std::string_view text,
                                                    const HttpRequest& request) {
  // Two dots set the parts of a JWT apart, and Quorate's own tokens have none.
  if (const auto jwt = text.contains('.') ? options_.jwt() : nullptr) {
    Result<JwtLogin> login = jwt->check(text);
    if (!login) return Refusal{.user = "", .detail = login.error().message};
    if (is_in_main(request) && !login->refusal_in_main.empty())
      return Refusal{.user = "", .detail = login->refusal_in_main};
    const std::string user = login->person.user;
    if (!is_user_name(user)) {
      return Refusal{.user = "",
                     .detail = "No user can have the name " + user +
                               ". Give such tokens a role with --jwt-role."};
    }
    return log_in(accounts, {.user = user}, "jwt", request, kRecentTime, std::move(*login));
  }
  const std::string kWrong = "The token is wrong, or has expired or been revoked.";
  const std::optional<TokenText> given = parse_token(text);
  const Token* token = given ? accounts->tokens().find(std::string(given->id)) : nullptr;
  if (token == nullptr || !is_same(secret_digest(given->secret), token->hash))
    return Refusal{.user = "", .detail = kWrong};
  const std::int64_t expires_ms = token->expires_ms;
  const std::int64_t left_ms = expires_ms == 0 ? kRecentTime.count() : expires_ms - unix_ms();
  if (left_ms <= 0) return Refusal{.user = token->user, .detail = kWrong};
  return log_in(accounts, {.user = token->user, .token = token->id}, token->id, request,
                std::min(std::chrono::milliseconds(left_ms), kRecentTime));
}

Authenticator::FirstLook Authenticator::check_basic(const KnownAccounts& accounts,
                                                    std::string_view encoded,
                                                    const HttpRequest& request) {
  const std::string decoded = decode_base64(encoded).value_or("");
  const std::size_t colon = decoded.find(':');
  if (colon == std::string::npos)
    return Refusal{.user = "", .detail = "Basic authentication needs base64 of NAME:PASSWORD."};
  PasswordLogin given{.name = decoded.substr(0, colon), .password = decoded.substr(colon + 1)};
  if (const User* user = accounts->users().find(given.name)) given.hash = user->password_hash;
  if (!passwords_.knows(given.name, given.password, given.hash, client_key(request))) return given;
  return log_in(accounts, given.login(), "password", request);
}

asio::awaitable<Authenticator::Found> Authenticator::check_password(KnownAccounts accounts,
                                                                    const HttpRequest& request,
                                                                    PasswordLogin given) {
  const auto now = [] { return std::chrono::steady_clock::now(); };
  const std::string address = client_key(request);
  const SharedSlots::Slot slot = logins_.take(address, options_.concurrent_logins);
  if (!slot) co_return std::unexpected(wait_first({}, request));
  const std::string around = "near " + neighbourhood_of(request.client);
  const std::string user = is_user_name(given.name) ? "user " + given.name : "nobody";
  const auto may_try = [=, this] { return throttle_.wait_time(address, now()).count() == 0; };
  std::optional<bool> is_right;
  if (may_try()) {
    // Whoever guesses the password must not lock the user out, so everybody waits and then may try.
    co_await async_sleep(throttle_.wait_time(user, now()));
    is_right = co_await passwords_.check(
        {.user = given.name,
         .password = given.password,
         .hash = given.hash,
         .client = address,
         .network = around,
         .doubt = static_cast<unsigned>(throttle_.has_failed(address, now())) +
                  static_cast<unsigned>(throttle_.has_failed(around, now())) +
                  static_cast<unsigned>(throttle_.has_failed(user, now())),
         .may_try = may_try,
         .on_wrong = [=, this] {
           throttle_.note_failure(address, kLongestWaitOfAddress, now());
           throttle_.note_failure(around, {}, now());
           throttle_.note_failure(user, kLongestWaitOfUser, now());
         }});
  }
  if (!is_right) {
    note_failure(request, given.name);
    co_return std::unexpected(wait_first(throttle_.wait_time(address, now()), request));
  }
  if (!*is_right)
    co_return refuse(request, {.user = given.name, .detail = "The user or the password is wrong."});
  throttle_.note_success(user);
  FirstLook look = log_in(accounts, given.login(), "password", request);
  if (const auto* why = std::get_if<Refusal>(&look)) co_return refuse(request, *why);
  co_return std::get<Found>(std::move(look));
}

// Every cluster has `main`, so its error gives nothing away.
Authenticator::Found Authenticator::unless_hidden(Found found, const Accounts& accounts,
                                                  const HttpRequest& request,
                                                  Permission needed) const {
  if (!is_for_hidden(found, request, needed)) return found;
  Error error = unknown_database(request.database_name);
  if (is_in_main(request))
    error.message = no_role_in_main(own_databases(accounts, *found), options_.databases);
  return std::unexpected(problem_response(error, request.context.id));
}

Authenticator::Found Authenticator::refuse(const HttpRequest& request, const Refusal& why) {
  note_failure(request, why.user);
  return std::unexpected(problem_response(HttpProblem::unauthenticated, why.detail,
                                          request.context.id, outcome_unseen(request)));
}

}  // namespace quorate
