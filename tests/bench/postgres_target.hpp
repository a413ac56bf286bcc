// PostgreSQL as a primary with two standbys. A commit is acknowledged once one of the standbys has
// flushed it.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>

#include "tests/bench/target.hpp"

namespace quorate::bench {

// `binaries` is the directory with initdb, pg_basebackup and postgres. They refuse to run as root.
// If the benchmark does, they run as the user nobody, who must be able to access `directory`.
std::unique_ptr<Target> start_postgres(const std::filesystem::path& binaries,
                                       const std::filesystem::path& directory,
                                       std::chrono::microseconds link_delay = {});

}  // namespace quorate::bench
