// The two guarantees that a write can ask for.
#pragma once

#include <optional>
#include <string_view>

namespace quorate {

// quorum: a majority must have the transaction, and the other nodes catch up. dual_write: every
// data node must prepare it, or no node applies it. dual_write is the stronger of the two.
enum class ConsistencyMode { quorum, dual_write };

// Returns "quorum" or "dual_write".
std::string_view to_string(ConsistencyMode mode);
std::optional<ConsistencyMode> parse_mode(std::string_view text);

// A request may strengthen the cluster's mode but never weaken it.
constexpr ConsistencyMode stronger(ConsistencyMode a, ConsistencyMode b) {
  return a == ConsistencyMode::dual_write ? a : b;
}

}  // namespace quorate
