// Checks each container of an owner, whether the host or the user has created it. It kills those
// that must not run, switches Docker's restarts off, and keeps the project's record current.
//
// Threads: one at a time. Calls block. One object serves one ownership.
#pragma once

#include "clients/volume/compose/hazard_watch.hpp"
#include "clients/volume/compose/project_setup.hpp"

namespace quorate::volume {

class ContainerAdmission {
 public:
  // All outlive it.
  ContainerAdmission(const HostOptions& host, const ComposeOptions& options, ContainerWatch& watch)
      : host_(host),
        options_(options),
        watch_(watch),
        directory_(host.directory),
        hazards_(host, options) {}

  // Until this is called, nothing is recorded. For `is_takeover`, see HazardWatch::admit(); it
  // applies to the containers that exist now.
  void adopt(const CreatedProject& project, bool is_takeover);
  const ProjectRecord& record() const { return record_; }

  // Returns the containers, each with the restart policy that it was created with.
  Result<std::vector<Container>> survey();
  // Why the last survey has killed a container, or would if it ran. Usually empty.
  const std::string& objection() const { return objection_; }
  // Prepares for the user's next `up`, which takes effect with the next survey.
  void expect(const ProjectDefinition& definition);
  HazardWatch& hazards() { return hazards_; }

 private:
  Result<void> admit(const Container& container, ProjectRecord& record);
  Result<void> tolerate(const Container& container) const;
  Result<void> admit_mounts(const Container& container, ServiceRecord& service) const;
  void refuse_unfenced(const std::vector<Container>& containers);
  Result<void> create_missing_volumes() const;
  Result<void> store(ProjectRecord record);

  const HostOptions& host_;
  const ComposeOptions& options_;
  ContainerWatch& watch_;
  const ProjectDirectory directory_;
  std::string project_;
  // See ProjectDefinition.
  std::map<std::string, std::string> volumes_;
  std::map<std::string, ServiceDefinition> services_;
  ProjectRecord record_;
  // By id.
  std::map<std::string, std::string> policies_;
  ContainerIds admitted_;
  std::string objection_;
  std::string unreplicated_;
  bool is_takeover_ = false;
  HazardWatch hazards_;
};

}  // namespace quorate::volume
