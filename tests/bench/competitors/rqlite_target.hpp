// rqlite: SQLite replicated with Raft, measured over HTTP.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>

#include "tests/bench/target.hpp"

namespace quorate::bench {

// `program` is the path of rqlited.
std::unique_ptr<Target> start_rqlite(const std::filesystem::path& program,
                                     const std::filesystem::path& directory,
                                     std::chrono::microseconds link_delay = {});

}  // namespace quorate::bench
