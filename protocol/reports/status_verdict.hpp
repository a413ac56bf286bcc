// Whether a status passes, by what GET /v1/cluster returns. `quorate status` and the leader's ping
// both ask this. Pure functions.
#pragma once

#include <algorithm>
#include <string>

#include "base/json/json_tree.hpp"

namespace quorate {

inline bool passes_check(const JsonTree& cluster, const char* check) {
  return json_field(json_field(json_field(cluster, "health"), check), "ok") == true;
}

inline bool serves_with_all_nodes(const JsonTree& cluster) {
  return json_field(cluster, "leader").is_string() && passes_check(cluster, "can_read") &&
         passes_check(cluster, "can_commit") &&
         std::ranges::all_of(json_field(cluster, "nodes"), [](const JsonTree& node) {
           return json_text(node, "state") == "running";
         });
}

// Its backup, its links and its settings.
inline bool has_sound_setup(const JsonTree& cluster) {
  const JsonTree& backup = json_field(cluster, "backup");
  const std::string state = json_text(backup, "state");
  return state != "failing" && state != "late" &&
         json_text(json_field(backup, "restore_check"), "state") != "failed" &&
         std::ranges::none_of(
             json_field(cluster, "nodes"),
             [](const JsonTree& node) { return node.contains("missing_links"); }) &&
         json_field(json_field(cluster, "settings"), "problems").empty();
}

}  // namespace quorate
