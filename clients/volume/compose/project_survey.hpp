// Observes one project of an owner: its definition, its containers and the user's commands. It
// keeps the project's record current, and starts and stops nothing.
//
// Threads: one at a time. Calls block while Docker, Compose or the cluster does.
#pragma once

#include "clients/volume/compose/container_admission.hpp"
#include "clients/volume/compose/creation_proof.hpp"
#include "clients/volume/compose/service_states.hpp"

namespace quorate::volume {

// What the host itself does to the project.
struct HostActivity {
  // It creates or starts containers, or has done so since the last look.
  bool is_busy = false;
  bool has_been_busy = false;
  // See WishEvidence.
  bool needs_setup = false;
  // See HazardWatch::admit().
  bool is_takeover = false;
  // Those of Docker that it has taken into account.
  std::uint64_t interruptions = 0;
};

struct ProjectSight {
  ProjectState judged = {};
  // The user has edited it, or has started, stopped or created containers, since the last look.
  bool is_changed = false;
  // A command of the user's has just ended, and should have started it.
  bool was_started_by_user = false;
  bool is_user_starting = false;
  bool is_user_stopping = false;
  bool has_started_all = false;
  // All are usually empty. See ContainerAdmission for the first. The second may lose data, or keep
  // a takeover from starting the same containers.
  std::string objection = {};
  std::string hazard = {};
  std::string remark = {};
};

class ProjectSurvey {
 public:
  // Its programs are killed once `is_unwanted` returns true.
  ProjectSurvey(const ProjectContext& context, std::string path, std::function<bool()> is_unwanted);

  Result<ProjectSight> look(const HostActivity& host);
  // Before a start by the host: the services that the definition has gained are to run too. With
  // `reloads`, it first reads the definition again. Returns check_host_may_create().
  Result<void> prepare_start(bool reloads);

  // Fails if its definition is invalid, or if the host would have to guess.
  Result<void> check_host_may_create() const;

  const ProjectRecord& record() const { return record_; }
  const DefinitionWatch& definition() const { return definition_; }
  const std::vector<Container>& containers() const { return containers_; }
  // It has no containers, and its directory is gone, or it is down and its definition is.
  bool is_removed() const;

 private:
  void follow_definition();
  void choose_name(const std::vector<ListedContainer>& listed);
  Result<void> follow_containers(const HostActivity& host);
  void follow_user(const HostActivity& host, ProjectSight& sight);
  bool runs_as_defined() const;
  void follow_doubts();
  // Its directory is elsewhere, and no project has been started there.
  bool is_moved() const;
  Result<void> store();

  const ProjectContext& context_;
  const std::string path_;
  const std::function<bool()> is_unwanted_;
  const ProjectDirectory directory_ = context_.directory_at(path_).unless(is_unwanted_);
  DefinitionWatch definition_{directory_, context_.files};
  ContainerAdmission admission_{context_, directory_};
  CreationProof proof_{directory_};
  ServiceStates states_{context_.host.supervision.restarts, context_.cluster.can_work};
  ProjectRecord record_;
  ProjectRecord stored_;
  std::vector<Container> containers_;
  // As of the last survey of the containers. nullopt asks for another.
  std::optional<std::vector<std::uint64_t>> marks_;
  std::uint64_t removals_ = 0;
  UserActivity user_;
  // See WishEvidence.
  std::set<std::string> seen_;
  bool is_changed_ = false;
  // The user has changed it, and it has not started since.
  bool awaits_proof_ = false;
  // The record's volumes, networks and further images may be outdated.
  bool has_new_needs_ = true;
  // That of the former owner holds until the user edits or starts the project.
  std::string inherited_doubt_ = record_.doubt;
  std::string unreplicated_;
  SteadyTime registry_due_;
};

}  // namespace quorate::volume
