// Records who logged in, and who changed users, tokens, members, the mode or the whole content: one
// JSON object per line, without secrets. Thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace quorate {

struct AuditEvent {
  // "login", "login_failed", or the method and path of a request.
  std::string what;
  std::string_view user;
  // The client's IP address.
  std::string_view address;
  std::string_view request_id;
  // HTTP status of the response; 0 for a login.
  unsigned status = 0;
  // How often it has happened; 0 if each time is recorded.
  unsigned times = 0;
  // What was answered, as JSON. Never shown: the secret of a new token or of a webhook.
  std::string_view answer = {};
  // The user whose rights a token of an identity provider gets, if that is not `user`.
  std::string_view rights_of = {};
};

class AuditLog {
 public:
  // Appends to this file, which other programs may rotate. Empty: writes to the server's own log.
  explicit AuditLog(std::string path) : path_(std::move(path)) {}

  void record(const AuditEvent& event) const;

 private:
  const std::string path_;
};

}  // namespace quorate
