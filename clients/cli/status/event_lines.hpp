// The cluster's latest events, as `quorate status` shows them.
#pragma once

#include <string>

#include "base/json/json_tree.hpp"

namespace quorate {

// Takes the array of GET /v1/events. Returns an empty text if that is empty.
std::string event_lines(const JsonTree& events);

}  // namespace quorate
