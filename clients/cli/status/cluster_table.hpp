// `quorate status`, and what it shows.
#pragma once

#include <cstddef>
#include <functional>
#include <string>

#include "base/json/json_tree.hpp"

namespace CLI {
class App;
}

namespace quorate {

// Draws what GET /v1/cluster returns. See draw() for `width`.
std::string draw_cluster(const JsonTree& cluster, std::size_t width);
// The table alone.
std::string draw_nodes(const JsonTree& cluster, std::size_t width);

void add_status_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace quorate
