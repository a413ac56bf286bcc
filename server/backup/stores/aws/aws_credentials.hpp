// Finds the keys that sign requests, and renews them. The sources are tried in this order: the
// environment, a web identity, the profile, a container's agent, an instance's metadata service.
// No address of an agent or metadata service is built in: it is used only if a variable names it.
//
// Threads: one at a time. Blocks.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "server/backup/stores/aws/aws_profile.hpp"

namespace quorate {

struct AwsKeys {
  std::string id;
  std::string secret;
  // Empty for keys that do not expire.
  std::string session = {};
  // In milliseconds since 1970. 0: unknown, so the source is read for each request.
  std::int64_t expires_ms = 0;
};

class AwsCredentials {
 public:
  using Load = std::function<Result<AwsKeys>(const std::atomic<bool>& is_cancelled)>;

  // Chooses the source, and sends no request. Error: malformed_request.
  static Result<AwsCredentials> find(const AwsProfile& profile);

  // Returns keys, which are renewed well before they expire. If that fails, they are used for as
  // long as they last. Errors: node_unavailable (a retry may help), io_error.
  Result<AwsKeys> get(const std::atomic<bool>& is_cancelled);
  // Makes get() ask the source again, because the service has refused the keys.
  void renew() { renew_at_ms_ = 0; }
  // Such as "the profile default", for messages.
  const std::string& source() const { return source_; }

 private:
  AwsCredentials(std::string source, Load load)
      : source_(std::move(source)), load_(std::move(load)) {}

  std::string source_;
  Load load_;
  std::optional<AwsKeys> keys_;
  std::int64_t renew_at_ms_ = 0;
};

}  // namespace quorate
