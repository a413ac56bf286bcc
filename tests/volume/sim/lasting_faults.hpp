// Faults that neither end a process nor pass by themselves. With a healthy host, the application
// must serve again. Without one, the status must fail.
#pragma once

#include "tests/volume/sim/faults.hpp"

namespace quorate::volume::simulation {

// Each needs a calm trial, and strikes the host that serves. It returns once it is mended.
std::span<const Fault> all_lasting_faults();

}  // namespace quorate::volume::simulation
