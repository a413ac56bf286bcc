// Finds out which files the commits of a volume have touched, and which rows of its SQLite files.
#pragma once

#include <filesystem>
#include <memory>
#include <string>

#include "engines/sqlite/diff/commit_effects.hpp"

namespace quorate::diff {

// `path` chooses a file with its WAL and journal, or all below a directory; empty for all. The
// choice and the pulse must outlive the result.
std::unique_ptr<CommitWatch> watch_volume(const std::filesystem::path& file, std::string path,
                                          const RowChoice& choice, const Pulse& pulse);

}  // namespace quorate::diff
