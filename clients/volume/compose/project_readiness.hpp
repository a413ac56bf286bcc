// Finds out whether this machine could run a project, and pulls its images ahead of a takeover.
//
// Threads: one at a time. Calls block, but not for a pull.
#pragma once

#include "base/util/waiting.hpp"
#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

// Returns why this machine's daemon cannot run a project safely, such as that it is Podman, or else
// an empty text. Errors: those of Docker.
Result<std::string> describe_foreign_docker();
// Errors: precondition_failed, for a Docker that cannot be fenced, or without a recent Compose; and
// those of Docker.
Result<void> check_docker_and_compose();

// Error: precondition_failed, if another directory has a project of that name here. Compose would
// take its containers for ours.
Result<void> check_project_name(const std::string& name, const std::filesystem::path& directory);
// Error: precondition_failed, if it is missing. Docker would create an empty directory instead.
Result<void> check_outside_path(const std::string& path);

class ProjectReadiness {
 public:
  explicit ProjectReadiness(std::filesystem::path directory) : directory_(std::move(directory)) {}

  // The error says what is missing.
  Result<void> check(const ProjectRecord& record);
  // Does not wait.
  void cancel() { pull_.cancel(); }

 private:
  Result<void> check_volumes(const ServiceRecord& service) const;
  Result<void> check_image(const ServiceRecord& service);

  const std::filesystem::path directory_;
  bool has_checked_docker_ = false;
  BackgroundJob pull_;
  std::string pulled_;
  // Of the last pull, if that has failed.
  std::string pull_problem_;
  SteadyTime pull_due_;
};

}  // namespace quorate::volume
