// Makes all hosts run the same images, by their digests.
//
// Threads: any. Calls block. Errors: those of Docker, and of ProjectDirectory.
#pragma once

#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

// By a name, a digest or an id.
Result<JsonTree> inspect_image(const std::string& image);

// `name` is that in the definition, and `id` what it stands for. `service` is empty for the image
// of a hook or a mount. What `known` says about the same image is kept.
Result<ImageRecord> record_image(const ProjectDefinition& project, const std::string& service,
                                 const std::string& name, const std::string& id,
                                 const ImageRecord& known);
// Records those of hooks and mounts that this machine has.
void record_other_images(const ProjectDefinition& project, ProjectRecord& record);
// Docker's containerd store gives every image a digest. This asks the registries, and drops the
// digests that they do not confirm. With `retries`, it also asks about images without one.
void confirm_digests(const ProjectDirectory& directory, const ProjectDefinition& project,
                     ProjectRecord& record, bool retries);

// Builds those that come from no registry, since this host's may be older than their sources.
Result<void> build_images(const ProjectDirectory& directory, const ProjectDefinition& project,
                          const ProjectRecord& record);

// Pulls the recorded images, and gives them the tags that the definition names. So the user's own
// `docker compose up` means the same ones. If the volume's projects have several images for a tag,
// the newest gets it, and a tag that a container outside the volume uses stays. The other services
// are pinned.
Result<PinnedImages> provide_images(const ProjectDirectory& directory,
                                    const ProjectDefinition& project, const ProjectRecord& record,
                                    const VolumeRecord& volume);

}  // namespace quorate::volume
