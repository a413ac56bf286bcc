// Turns the state of a transaction or a stream into text that its client sends back.
//
// A token is sealed with a digest that includes the cluster, the database and the user, so that one
// which is damaged, or comes from elsewhere, is refused. The seal has no secret: a token holds
// nothing that its user could not send as statements, and each statement is checked against their
// rights.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "server/api/database_access.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

inline constexpr std::size_t kMaxStateBytes = 32UL * 1024 * 1024;

// Error: limit_exceeded.
Result<std::string> to_token(const DatabaseAccess& access, const HttpRequest& request,
                             const std::string& state);
// Error: malformed_request, if the text is none of those.
Result<std::string> from_token(const DatabaseAccess& access, const HttpRequest& request,
                               std::string_view token);

}  // namespace quorate
