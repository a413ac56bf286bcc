// Secrets and signatures of Standard Webhooks 1.0.0, in its symmetric scheme "v1".
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "server/history/feeds/outgoing_text.hpp"

namespace quorate {

// Returns "whsec_" and 32 random bytes in base64.
std::string make_webhook_secret();

// Returns the key in a secret; nullopt unless that is "whsec_" and 24 to 64 bytes in base64.
std::optional<std::string> webhook_key(std::string_view secret);

// Returns the value of the header webhook-signature. The time is Unix time.
std::string webhook_signature(std::string_view key, std::string_view id, std::int64_t time_s,
                              const OutgoingText& body);

}  // namespace quorate
