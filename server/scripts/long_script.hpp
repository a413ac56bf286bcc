// Answers POST /v1/scripts for a script that does not fit into one request to the leader, or whose
// client wants to see its progress.
#pragma once

#include <string>

#include "server/api/router.hpp"
#include "server/api/served_database.hpp"
#include "server/scripts/script_load.hpp"
#include "server/scripts/script_text.hpp"

namespace quorate {

Error too_many_scripts();

// `start` is what has been read of `text` so far.
HandlerResult load_script(const ServedDatabase& served, const HttpRequest& request,
                          ScriptOptions options, std::string start, ScriptText& text);

}  // namespace quorate
