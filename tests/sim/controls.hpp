// Negative controls: the simulator must notice when any rule of core/consensus/rules.hpp is broken
// on purpose.
#pragma once

#include <cstdint>
#include <string>

namespace quorate::sim {

// Breaks each rule in turn, or only the one named, and prints a seed that notices: the one in
// control_seeds.hpp or, failing that, the first. Returns the number of broken rules that go
// unnoticed within `limit` seeds.
int run_controls(std::uint64_t limit, const std::string& only);

}  // namespace quorate::sim
