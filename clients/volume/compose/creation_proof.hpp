// Checks that a takeover would create the same containers as the user just has, which it does not
// after -f, --env-file or a variable of the shell. The import has the same checks.
//
// Threads: one at a time. No call blocks.
#pragma once

#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/container_cgroups.hpp"
#include "clients/volume/compose/definition_watch.hpp"

namespace quorate::volume {

class CreationProof {
 public:
  explicit CreationProof(ProjectDirectory directory) : directory_(std::move(directory)) {}
  ~CreationProof() { job_.cancel(); }

  // The user has created it from the definition with this stamp.
  void add(const std::string& container, const std::string& stamp);
  // Call it in each round in which neither the user nor the host creates containers.
  void look(const std::vector<Container>& containers, const DefinitionWatch& watch);
  // Names the difference and its cure. Usually empty.
  const std::string& problem() const { return problem_; }

 private:
  const ProjectDirectory directory_;
  // Those that have not passed yet.
  ContainerIds unproven_;
  ContainerIds checked_;
  std::string stamp_;
  bool is_due_ = false;
  std::string problem_;
  BackgroundJob job_;
};

}  // namespace quorate::volume
