// The external bridge networks through which projects reach each other, as behind one proxy.
//
// Threads: any. Calls block. Errors: those of Docker.
#pragma once

#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

// Notes how the project's networks were created. One that is missing here keeps its entry.
void record_networks(const ProjectDefinition& project, ProjectRecord& record);

// Creates those that are missing, with another subnet if theirs is taken on this machine.
Result<void> provide_networks(const ProjectRecord& record);

// Returns a warning if a container of another volume uses one of these networks, or an empty text.
std::string describe_divided_network(const VolumeRecord& record, const std::filesystem::path& top);

}  // namespace quorate::volume
