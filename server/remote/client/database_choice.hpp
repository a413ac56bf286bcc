// Decides which database a command works on.
#pragma once

#include <string>
#include <string_view>

#include "core/util/error.hpp"
#include "server/http/http_fetch.hpp"

namespace quorate {

// Returns `option`, the value of --database, or else QUORATE_DATABASE, or an empty text. Error:
// malformed_request, for a bad name.
Result<std::string> choose_database(const std::string& option);

// Returns what comes before each route, of the path of a URL. A path is ignored, as release 0.3
// does, unless it has /db/ and so may lead to another database.
std::string used_part_of(std::string_view path);

// Returns those parts of a URL, or of several with commas between them, joined.
std::string paths_in_urls(std::string_view urls);

// Asks a server whether its host name, or a proxy on the way, makes requests go to a database other
// than `main`. `base` has the server's URL and the login. Blocks. Error: io_error.
Result<bool> leads_to_further_database(const FetchRequest& base);

// Returns what is wrong with the name, or an empty text. For the checks of options.
std::string database_name_problem(const std::string& name);

}  // namespace quorate
