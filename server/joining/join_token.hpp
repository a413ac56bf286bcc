// The text with which a machine joins a cluster: quorate-join_ID_FINGERPRINT_SECRET. The
// fingerprint tells the machine that it has reached the right cluster, before it sends the secret.
#pragma once

#include <string>

#include "base/util/error.hpp"

namespace quorate {

struct JoinToken {
  std::string id;
  // Of the certificate of the cluster's CA.
  std::string fingerprint;
  std::string secret;
};

std::string to_text(const JoinToken& token);
// Ignores white space, such as a line break from a terminal. Error: malformed_request.
Result<JoinToken> parse_join_token(std::string pasted);

}  // namespace quorate
