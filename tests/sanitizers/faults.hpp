// Deliberate bugs, for the negative controls of the sanitizers.
#pragma once

#include <string_view>

namespace quorate {

// Commits "use-after-free", "overflow", "race" or "crash". Any other name does nothing.
void commit_fault(std::string_view name);

}  // namespace quorate
