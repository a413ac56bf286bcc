// Checks each container of a project, whether the host or the user has created it. It kills those
// that must not run, switches Docker's restarts off, and records the others.
//
// Threads: one at a time. Calls block. One object serves one ownership.
#pragma once

#include "clients/volume/compose/hazard_watch.hpp"
#include "clients/volume/compose/project_context.hpp"

namespace quorate::volume {

// Adds the path to the service's inside or outside ones.
void record_bind(const std::string& source, const std::filesystem::path& top,
                 ServiceRecord& service);

struct AdmissionTerms {
  const ProjectDefinition& definition;
  // See HazardWatch::admit().
  bool is_takeover = false;
  // The user means to start the new containers.
  bool is_user_starting = false;
};

class ContainerAdmission {
 public:
  ContainerAdmission(const ProjectContext& context, const ProjectDirectory& directory)
      : context_(context), hazards_(context.host, context.options, directory) {}

  // Returns the containers, each with the restart policy that it was created with. The record gets
  // the services of those that have its name.
  Result<std::vector<Container>> survey(const std::vector<ListedContainer>& listed,
                                        const AdmissionTerms& terms, ProjectRecord& record);
  // Why the last survey has killed a container of the project, or would if it ran. Usually empty.
  const std::string& objection() const { return objection_; }
  // Names a service that runs in the directory under another project's name. Usually empty.
  const std::string& stranger() const { return stranger_; }
  // See ProjectRecord.
  const std::string& doubt() const { return doubt_; }
  HazardWatch& hazards() { return hazards_; }

 private:
  Result<void> admit(const Container& container, const AdmissionTerms& terms,
                     ProjectRecord& record);
  Result<void> tolerate(const Container& container, const ProjectRecord& record);
  Result<void> admit_mounts(const Container& container, const ProjectDefinition& definition,
                            ServiceRecord& service);
  void refuse_unfenced(const std::vector<Container>& containers);
  void take_over_restarts(std::vector<Container>& containers);

  const ProjectContext& context_;
  // By id.
  std::map<std::string, std::string> policies_;
  ContainerIds admitted_;
  ContainerIds killed_strangers_;
  std::string objection_;
  std::string stranger_;
  std::string doubt_;
  HazardWatch hazards_;
};

}  // namespace quorate::volume
