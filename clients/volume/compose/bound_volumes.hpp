// Named volumes are Docker volumes that bind directories of the volume. So the definitions stay as
// they are, and Docker still fills an empty one from the image.
//
// The project at the top has .volumes/KEY. All others are at the top by their names in Docker, and
// so outlive their project's directory, and can pass to another project, as in Docker.
//
// Threads: any. Calls block. Errors: those of Docker, and of ProjectDirectory.
#pragma once

#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/compose/project_record.hpp"
#include "clients/volume/tree/copy_reader.hpp"

namespace quorate::volume {

// Where a new one of this project has its files, from the top.
std::filesystem::path place_of_volume(const ProjectDirectory& directory, const std::string& name,
                                      const std::string& key);

// Creates the directory too. Has no effect on Docker if it has a volume of that name.
Result<void> create_bound_volume(const ProjectDirectory& directory, const std::string& project,
                                 const std::string& name, const std::string& key);
// The same for all of the definition. Fails if an unreplicated one is in the way.
Result<void> create_bound_volumes(const ProjectDirectory& directory,
                                  const ProjectDefinition& project);
// The same in a mounted volume, so that Compose creates no ordinary ones. It leaves those alone.
Result<void> provide_bound_volumes(const ProjectDirectory& directory,
                                   const ProjectDefinition& project, CopyReader& files);

// Creates a Docker volume for each one whose files the volume has, whichever project names it.
// `names` are those in kVolumesByName.
Result<void> create_stored_volumes(const std::filesystem::path& top, const VolumeRecord& record,
                                   const std::vector<std::string>& names);
std::vector<std::string> names_of_stored_volumes(CopyReader& files);

// Notes which of the project's are at their usual place.
Result<void> record_bound_volumes(const ProjectDirectory& directory,
                                  const ProjectDefinition& project, ProjectRecord& record);

}  // namespace quorate::volume
