// How many processor cores this process may use.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string_view>

namespace quorate {

// At least 1. What a container or a service has is often a part of the machine's cores, and further
// threads would only wait for one another.
std::size_t usable_cores();
// How many threads do work of the same kind, unless the configuration says so: one for each core,
// but 2 to 32.
std::size_t usual_threads();

// Returns how many cores the control groups leave to this one and those above it, rounded up; 0 if
// there is no limit. `root` is where they are mounted.
std::size_t cores_of_group(const std::filesystem::path& root, std::string_view group);

}  // namespace quorate
