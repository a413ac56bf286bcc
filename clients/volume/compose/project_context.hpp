// What the projects of one ownership share. It outlives them, and any thread may use its parts.
#pragma once

#include "clients/volume/compose/compose_options.hpp"
#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/record_keeper.hpp"
#include "clients/volume/compose/user_commands.hpp"

namespace quorate::volume {

struct ProjectContext {
  ProjectDirectory directory_at(const std::string& path) const {
    return ProjectDirectory(host.directory).at(path);
  }

  const HostOptions& host;
  const ComposeOptions& options;
  ContainerWatch& watch;
  CopyReader& files;
  RecordKeeper& records;
  UserCommands& user;
  child::ClusterQuestions cluster;
  child::ExitLog& exits;
  // The unreplicated Docker volumes from before this ownership, which may have the user's data.
  // It is set before the first project starts.
  std::set<std::string> older_volumes = {};
};

}  // namespace quorate::volume
