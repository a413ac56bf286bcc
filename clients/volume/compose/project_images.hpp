// Makes all hosts run the same images, by their digests.
//
// Threads: any. Calls block. Errors: those of Docker, and of ProjectDirectory.
#pragma once

#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

// By a name, a digest or an id.
Result<JsonTree> inspect_image(const std::string& image);

// Fills the fields of the image. `name` is that in the definition, and `id` what it stands for.
// `may_be_built` tells that the service has `build:`.
Result<ServiceRecord> record_image(const std::string& project, const std::string& name,
                                   const std::string& id, bool may_be_built);

// Builds those that come from no registry, since this host's may be older than their sources.
Result<void> build_images(const ProjectDirectory& directory, const ProjectDefinition& definition,
                          const ProjectRecord& record);

// Pulls the recorded images, and gives them the tags that the definition names. So the user's own
// `docker compose up` means the same ones. A tag that another container uses stays. It then returns
// a definition with that digest instead, and otherwise an empty text.
Result<std::string> provide_images(const ProjectDirectory& directory,
                                   const ProjectDefinition& definition,
                                   const ProjectRecord& record);

}  // namespace quorate::volume
