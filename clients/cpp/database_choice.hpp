// Decides which database a command works on.
#pragma once

#include <string>
#include <string_view>

#include "base/util/error.hpp"
#include "clients/cpp/api_client.hpp"
#include "clients/cpp/cluster_client.hpp"

namespace quorate {

// Returns `option`, the value of --database, or else QUORATE_DATABASE, or an empty text. Error:
// malformed_request, for a bad name.
Result<std::string> choose_database(const std::string& option);

// Returns what comes before each route, of the path of a URL.
std::string used_part_of(std::string_view path);

// Returns those parts of a URL, or of several with commas between them, joined.
std::string paths_in_urls(std::string_view urls);

// If the URLs end in /db/NAME, removes that, and makes it the database of the options. Error:
// malformed_request, if they name several, or another one than the options do.
Result<void> take_database_from_urls(ClientOptions& options);

// Asks a given URL whether its host name, or a proxy on the way, makes requests go to a database
// other than `main`. Blocks. Error: io_error.
Result<bool> leads_to_further_database(const ClusterClient& cluster);

// Returns what is wrong with the name, or an empty text. For the checks of options.
std::string database_name_problem(const std::string& name);

}  // namespace quorate
