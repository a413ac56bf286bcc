// The external bridge networks through which projects reach each other, as behind one proxy, and
// those with a fixed subnet.
//
// Threads: any. Calls block. Errors: those of Docker.
#pragma once

#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

// Notes how the project's networks were created. One that is missing here keeps its entry.
void record_networks(const ProjectDefinition& project, ProjectRecord& record);

// Before any project of the volume starts, since Docker could give their subnets to another
// network.
Result<void> provide_fixed_networks(const ProjectRecord& record, const VolumeRecord& volume);

// Creates the external ones that are missing, with another subnet if theirs is taken on this
// machine.
Result<void> provide_networks(const ProjectRecord& record);

// Returns a warning if a container of another volume uses one of these networks, or an empty text.
std::string describe_divided_network(const VolumeRecord& record, const std::filesystem::path& top);

}  // namespace quorate::volume
