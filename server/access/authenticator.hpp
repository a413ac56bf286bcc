// Finds out who sends a request, from its Authorization header, and what they may do in its
// database. Thread-safe.
#pragma once

#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

#include "core/coordinator/cluster.hpp"
#include "core/telemetry/repeated_events.hpp"
#include "server/access/audit_log.hpp"
#include "server/access/identity.hpp"
#include "server/access/login_throttle.hpp"
#include "server/access/password_checker.hpp"
#include "server/access/shared_slots.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

class DatabaseDirectory;
class JwtVerifier;

struct AccessOptions {
  // Anybody may do everything.
  bool is_open_to_all = false;
  // Only this machine can connect. Then root and this process's user need not log in until there is
  // a user.
  bool is_local = true;
  // A token that is always an admin's. Empty if there is none.
  std::string admin_token = {};
  // The same for root on this machine, who gets this name. It makes nobody else log in.
  std::string root_token = {};
  std::string root_name = {};
  // Whether another node has an admin token. Clients must log in here too, then. Thread-safe.
  std::function<bool()> peer_has_admin_token = [] { return false; };
  // Returns null while tokens of an identity provider are not accepted. Thread-safe.
  std::function<std::shared_ptr<JwtVerifier>()> jwt = [] { return nullptr; };
  std::size_t concurrent_logins = 1'000;
  // For the names in error messages. Null if the engine has only `main`.
  const DatabaseDirectory* databases = nullptr;
};

class Authenticator {
 public:
  // All arguments must outlive it.
  Authenticator(Cluster& cluster, const AuditLog& audit, AccessOptions options);

  // Holds the response to send if the request may not go on: 401, 429 after many failures, or 404
  // if the client has no role in its database.
  using Found = std::expected<Identity, HttpResponse>;

  // Returns nullopt if it has to wait. Most requests do not.
  std::optional<Found> identify_at_once(const HttpRequest& request, Permission needed);
  // Waits until it is known who may log in, which takes until this process has heard from a leader.
  boost::asio::awaitable<Found> identify(const HttpRequest& request, Permission needed);

  // See PasswordChecker::hash().
  boost::asio::awaitable<Result<std::string>> hash(const std::string& password,
                                                   const std::string& former) {
    return passwords_.hash(password, former);
  }

  // Records who has changed the cluster and how, or tried to.
  void note_change(const HttpRequest& request, const HttpResponse& response);

  // Whether the tokens of an identity provider name databases.
  bool accepts_database_claims() const;

  // Whether somebody has to log in although there are no users yet. Then a first one must be made.
  bool has_admin_token() const { return !options_.admin_token.empty(); }
  bool needs_first_user() const {
    return !options_.is_open_to_all && !options_.is_local && options_.admin_token.empty();
  }

 private:
  using TimePoint = std::chrono::steady_clock::time_point;
  using KnownAccounts = std::shared_ptr<const Accounts>;
  // How long the next request on the connection may rely on a login.
  static constexpr std::chrono::milliseconds kRecentTime{1'000};
  // A name with a password that has to be checked, which takes a while.
  struct PasswordLogin;
  struct RecentLogin;
  // Why the credentials are wrong, and whose they seem to be.
  struct Refusal {
    std::string user;
    std::string detail;
  };
  using FirstLook = std::variant<Found, PasswordLogin, Refusal>;

  KnownAccounts certain_accounts();
  boost::asio::awaitable<KnownAccounts> accounts();
  FirstLook identify_among(const KnownAccounts& accounts, const HttpRequest& request);
  FirstLook log_in(const KnownAccounts& accounts, Login login, std::string_view credential,
                   const HttpRequest& request, std::chrono::milliseconds recent = kRecentTime,
                   SharedValue<JwtLogin> jwt = {});
  boost::asio::awaitable<void> wait_for_key(const HttpRequest& request);
  FirstLook check_token(const KnownAccounts& accounts, std::string_view text,
                        const HttpRequest& request);
  FirstLook check_basic(const KnownAccounts& accounts, std::string_view encoded,
                        const HttpRequest& request);
  boost::asio::awaitable<Found> check_login(KnownAccounts known, const HttpRequest& request);
  boost::asio::awaitable<Found> check_password(KnownAccounts accounts, const HttpRequest& request,
                                               PasswordLogin given);
  bool needs_no_users() const {
    return options_.is_local && options_.admin_token.empty() && !options_.peer_has_admin_token();
  }
  Found unless_hidden(Found found, const Accounts& accounts, const HttpRequest& request,
                      Permission needed) const;
  Found refuse(const HttpRequest& request, const Refusal& why);
  void note_login(const HttpRequest& request, std::string_view user, std::string_view credential,
                  std::string_view role = {});
  void note_failure(const HttpRequest& request, std::string_view user);

  Cluster& cluster_;
  const AuditLog& audit_;
  const AccessOptions options_;
  PasswordChecker passwords_;
  LoginThrottle throttle_;
  // Passwords that are being checked. A delayed one keeps its connection.
  SharedSlots logins_;
  // Requests that wait for the identity provider's keys.
  SharedSlots key_waits_;
  const TimePoint started_ = std::chrono::steady_clock::now();
  // This process has heard from a leader who the users are.
  std::atomic<bool> is_settled_ = false;
  // There are users, even if this process has to ask again who they are.
  std::atomic<bool> has_users_ = false;
  // What the audit log would otherwise repeat.
  RepeatedEvents events_;
};

}  // namespace quorate
