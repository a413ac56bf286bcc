// Brings Docker from whatever it has to a project whose containers are created, on replicated
// volumes and with the recorded images. It deletes no data.
//
// Threads: one at a time. Calls block. One object serves one ownership.
#pragma once

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/named_volumes.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

struct CreatedProject {
  ProjectDefinition definition;
  ProjectRecord record;
  // See provide_images().
  std::string pinned_definition;
  // For the status: where the files of replaced volumes are. Usually empty.
  std::string note;
};

class ProjectSetup {
 public:
  // All outlive it.
  ProjectSetup(const HostOptions& host, const ComposeOptions& options, ContainerWatch& watch)
      : host_(host), options_(options), watch_(watch) {}

  // Errors: corrupt, for a fault in the volume's files, which every host would meet; any other for
  // one of this machine.
  Result<void> create(const ProjectDirectory& directory);
  // After that has succeeded.
  const CreatedProject& project() const { return project_; }

 private:
  Result<void> note_older_volumes();
  Result<void> read_files(const ProjectDirectory& directory);
  Result<void> check_machine() const;
  Result<void> clear_former_ownership(const ProjectDirectory& directory);
  Result<void> provide_volume(const ProjectDirectory& directory, const std::string& name,
                              const std::string& key);
  Result<void> set_aside(const DockerVolume& volume);

  const HostOptions& host_;
  const ComposeOptions& options_;
  ContainerWatch& watch_;
  CreatedProject project_;
  bool has_noted_older_ = false;
  bool has_cleared_ = false;
  bool has_built_ = false;
  // The unreplicated Docker volumes from before this ownership, which may have the user's data.
  std::set<std::string> older_volumes_;
};

}  // namespace quorate::volume
