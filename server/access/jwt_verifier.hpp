// Checks the tokens of an identity provider: signed JSON Web Tokens (RFC 7519), with the provider's
// public keys (rhonabwy). Thread-safe.
#pragma once

#include <array>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "core/util/error.hpp"

// Of jansson, which rhonabwy keeps its keys in.
struct json_t;

namespace quorate {

struct JwtOptions {
  // A JSON Web Key Set: a file, which is read again when it has changed, or an http:// or https://
  // URL, which is read again every minute and when a token names an unknown key.
  std::string keys;
  // What the claims `iss` and `aud` must be.
  std::string issuer;
  std::string audience;
  // The claim with the user's name.
  std::string user_claim = "sub";
};

class JwtVerifier {
 public:
  // Error: malformed_request, if the keys are in a file that cannot be used. Keys at a URL may come
  // later.
  static Result<std::unique_ptr<JwtVerifier>> open(JwtOptions options);

  // Returns the user's name. The error says what is wrong with the token, without repeating it.
  Result<std::string> check(const std::string& token);

 private:
  struct FreeKeys {
    void operator()(json_t* keys) const;
  };
  struct Checked {
    std::string user;
    std::int64_t expires_s = 0;
  };

  explicit JwtVerifier(JwtOptions options);
  Result<void> load();
  void reload(const std::stop_token& stop);
  // Whether there may be other keys than at the last load().
  bool may_have_changed() const;
  // Requires the mutex, because rhonabwy does not say what may run at the same time.
  Result<Checked> verify(const std::string& token);

  const JwtOptions options_;
  // Where the keys are, without a URL's secrets.
  const std::string place_;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  // Guarded by mutex_, like everything below. Null until there are keys.
  std::unique_ptr<json_t, FreeKeys> keys_;
  bool lacks_key_ = false;
  // Tokens that were found to be good, by their digests.
  std::map<std::string, Checked> checked_;
  // Which state of the file was read last. For the loader only.
  std::array<std::int64_t, 3> read_as_of_{};
  std::jthread loader_;
};

}  // namespace quorate
