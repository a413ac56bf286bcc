// Keeps hazards out of a running project. It refuses a container that brings a new one. Those that
// the project had at the takeover, or that appear under a running container, are only reported: to
// stop the project would not bring any data back.
//
// Threads: one at a time. One object serves one ownership.
#pragma once

#include "base/util/waiting.hpp"
#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/project_hazards.hpp"

namespace quorate::volume {

class HazardWatch {
 public:
  // The references outlive it.
  HazardWatch(const HostOptions& host, const ComposeOptions& options, ProjectDirectory directory)
      : host_(host), options_(options), directory_(std::move(directory)) {}

  // Call it with each new definition.
  void expect(const ProjectDefinition& definition);
  // Blocks. With `is_takeover`, it refuses nothing, and tolerates this container's hazards from
  // then on. Errors: precondition_failed, with the cure; node_unavailable, if Docker is silent.
  Result<void> admit(const Container& container, bool is_takeover);
  // Call it about once a second. Does not block.
  void look(const std::vector<Container>& containers);
  // The first hazard of the containers or the definition. Usually empty.
  const std::string& problem() const { return problem_; }

 private:
  struct Findings {
    std::vector<Hazard> of_containers;
    std::vector<Hazard> of_project;
  };

  Result<std::vector<Hazard>> hazards_of(const std::vector<Container>& containers,
                                         const ProjectDefinition& definition) const;
  Result<void> search(const std::vector<Container>& containers,
                      const ProjectDefinition& definition);

  const HostOptions& host_;
  const ComposeOptions& options_;
  const ProjectDirectory directory_;
  ProjectDefinition definition_;
  // By their keys.
  std::set<std::string> tolerated_;
  // The ids of the containers that need no further check.
  std::set<std::string> passed_;
  std::string problem_;
  SteadyTime due_;
  SteadyTime admitted_at_;
  // The job has these while it runs.
  Findings findings_;
  BackgroundJob job_;
};

}  // namespace quorate::volume
