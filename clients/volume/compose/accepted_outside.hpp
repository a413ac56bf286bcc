// What --accept-outside has accepted: absolute paths and names of Docker volumes. The volume keeps
// them in a file of their own, one in each line, which owners of any release leave alone.
//
// Threads: any. Calls block. Errors: those of ProjectDirectory.
#pragma once

#include "clients/volume/compose/project_directory.hpp"

namespace quorate::volume {

inline constexpr const char* kAcceptedOutsideName = ".quorate-outside";

// Returns those of the file, and `given`.
Result<std::set<std::string>> read_accepted_outside(const ProjectDirectory& directory,
                                                    const std::set<std::string>& given);
// Adds them to the file, unless it has them.
Result<void> keep_accepted_outside(const ProjectDirectory& directory,
                                   const std::set<std::string>& given);

}  // namespace quorate::volume
