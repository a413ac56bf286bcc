// Checks the tokens of an identity provider, which are signed JSON Web Tokens (RFC 7519), and
// remembers the good ones. Thread-safe.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "config/jwt_options.hpp"
#include "server/access/jwt_claims.hpp"

namespace quorate {

class KeySet;
class KeySource;

class JwtVerifier {
 public:
  // Error: malformed_request, if the keys are in a file that cannot be used. Keys at a URL may come
  // later.
  static Result<std::unique_ptr<JwtVerifier>> open(JwtOptions options);
  ~JwtVerifier();

  // Never waits. The error says what is wrong with the token, without repeating it.
  Result<JwtLogin> check(std::string_view token);

  bool has_database_claims() const {
    return !options_.database_claim.empty() || options_.format == JwtFormat::libsql;
  }
  // Whether the token may be signed with a key that was published after the keys were read.
  bool lacks_key_of(std::string_view token) const;
  // Waits until the keys have been read again, or for at most 10 s.
  boost::asio::awaitable<void> renew_keys();

 private:
  JwtVerifier(JwtOptions options, std::unique_ptr<KeySource> source);

  const JwtOptions options_;
  const std::unique_ptr<KeySource> source_;
  std::mutex mutex_;
  // Guarded by mutex_. Good tokens by their digests, and the keys that they were checked with.
  std::map<std::string, JwtLogin> checked_;
  std::shared_ptr<const KeySet> checked_with_;
};

}  // namespace quorate
