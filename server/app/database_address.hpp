// Finds the name of the database that a request is for: in the prefix /db/NAME of its path, in the
// header x-namespace, or in its host.
#pragma once

#include <optional>
#include <string_view>

#include "base/util/error.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

inline constexpr std::string_view kConsolePath = "/console";

// Moves the prefix from `path` to `path_prefix`, if there is one.
void take_database_prefix(HttpRequest& request);

// For a route of data, once the headers have arrived. Sets `database_name`, unless that is `main`,
// and then `path_prefix` too, unless it may_mean_main(). A host names a database if it is below
// `domain`, which is in lower case, or empty. Error: malformed_request, if the name is bad, or if
// two places disagree.
Result<void> read_database_name(HttpRequest& request, std::string_view domain);

// Whether it has only `x-namespace: default`, which is for `main` unless a database has that name.
bool may_mean_main(const HttpRequest& request);
// Decides that, or any other name, for good.
void settle_database_name(HttpRequest& request, std::string_view name);

// For a request without a route. Returns nullopt unless its prefix is the reason for that.
std::optional<HttpResponse> explain_database_prefix(const HttpRequest& request);

}  // namespace quorate
