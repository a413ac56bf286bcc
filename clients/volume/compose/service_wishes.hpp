// Works out from a project's containers and the user's commands which services should run, so that
// `stop` and `down` last through a takeover. These are pure functions.
#pragma once

#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/service_states.hpp"
#include "clients/volume/compose/user_commands.hpp"

namespace quorate::volume {

struct WishEvidence {
  const ProjectDefinition& definition;
  const std::map<std::string, ServiceSight>& services;
  const UserActivity& user;
  // The host has yet to start the project, so a service that does not run proves nothing.
  bool needs_setup = false;
  // Those that have had a container since the host last changed any.
  const std::set<std::string>& seen;
};

// Returns the services whose exited containers the user's commands mean to stay so.
std::set<std::string> update_wishes(ProjectRecord& record, const WishEvidence& evidence);

// Whether each service that should run has been started.
bool has_started_all(const ProjectRecord& record,
                     const std::map<std::string, ServiceSight>& services);

}  // namespace quorate::volume
