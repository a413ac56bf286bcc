// Brings Docker from whatever it has to a project whose containers are created, on replicated
// volumes and with the recorded images, and starts them. It deletes no data.
//
// Threads: one at a time. Calls block. One object serves one ownership.
#pragma once

#include "clients/volume/compose/bound_volumes.hpp"
#include "clients/volume/compose/project_context.hpp"

namespace quorate::volume {

// Returns those that Compose knows, and that have one of the wishes.
std::vector<std::string> services_with(std::initializer_list<Wish> wishes,
                                       const ProjectDefinition& definition,
                                       const ProjectRecord& record);

class ProjectSetup {
 public:
  explicit ProjectSetup(const ProjectContext& context) : context_(context) {}

  Result<void> create(const ProjectDirectory& directory, const ProjectDefinition& definition,
                      const ProjectRecord& record);
  // After that has succeeded.
  Result<void> start(const ProjectDirectory& directory, const ProjectDefinition& definition,
                     const ProjectRecord& record) const;
  // For the status: where the files of replaced volumes are. Usually empty.
  const std::string& note() const { return note_; }

 private:
  Result<void> check_machine(const ProjectDirectory& directory, const ProjectDefinition& definition,
                             const ProjectRecord& record) const;
  Result<void> replace_ordinary(const ProjectDirectory& directory, const DockerVolume& volume,
                                const ProjectDefinition& definition);

  const ProjectContext& context_;
  PinnedImages pins_;
  bool has_built_ = false;
  std::string note_;
};

}  // namespace quorate::volume
