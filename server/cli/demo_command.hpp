// `quorate demo`: a guided tour of Quorate's guarantees, run for real on three SQLite files in a
// temporary directory.
#pragma once

#include <ostream>

namespace quorate {

// Returns 0 if every step behaves as described; otherwise reports the one that does not and returns
// 1. Blocks for a few seconds.
int run_demo(std::ostream& out);

}  // namespace quorate
