// Compares targets that have taken turns.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tests/bench/report.hpp"

namespace quorate::bench {

using Figure = std::function<double(const RunResult&)>;

// Returns the figure's ratio for each round, so that what slows the machine down hits both sides.
std::vector<double> ratios_of(const Measurement& ours, const Measurement& theirs,
                              const Figure& figure);

// Returns a table in markdown. It compares each target with the first that has run the same load.
std::string side_by_side(const std::vector<Measurement>& measurements);

}  // namespace quorate::bench
