// Starts a project on an owner, keeps it running, and stops it. Each long step is a job beside the
// rounds, so that containers are checked meanwhile.
//
// Threads: one calls round(), which blocks while Docker or the cluster does. Any may call cancel().
#pragma once

#include <memory>

#include "clients/child/health_check.hpp"
#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/container_admission.hpp"
#include "clients/volume/compose/definition_watch.hpp"
#include "clients/volume/compose/service_states.hpp"
#include "clients/volume/host/host_state.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

struct ProjectStatus {
  ApplicationReport report = {.state = ApplicationReport::State::starting};
  std::string problem = {};
  child::FailureStreak failures = {};
  // What its containers may take to stop, one after another.
  std::chrono::milliseconds stop_timeout = child::kDefaultStopTimeout;
  // Another host should try.
  bool gives_up = false;
};

class ProjectRun {
 public:
  // The references outlive it.
  ProjectRun(const HostOptions& host, const ComposeOptions& options, ContainerWatch& watch,
             WorkloadSurroundings surroundings, HostState& state);

  // Call it at each change of the watch, and at the time that it returns.
  SteadyTime round(bool must_stop);
  const ProjectStatus& status() const { return status_; }
  // Kills the programs of its job.
  void cancel() { job_.cancel(); }

 private:
  enum class Phase : std::uint8_t {
    // The whole project is to be created and started, at retry_at_.
    down,
    creating,
    // The new containers are to be checked and recorded.
    created,
    starting,
    running,
    // Some containers are to be restarted, at retry_at_.
    failing,
    restarting,
    stopping,
  };

  void begin(Phase phase, std::function<Result<void>(const ProjectDirectory&)> work);
  void end_job(const Result<void>& result);
  void advance(const DockerNews& news);
  void supervise(const DockerNews& news);
  ApplicationReport::State state_without_docker() const;
  void bear_silence(const DockerNews& news);
  // The next attempt is in this phase.
  void note_failure(Phase next, std::string problem, std::uint8_t exit_code);
  // Returns false before that time, and if another host is to try instead.
  bool may_retry();
  void begin_stop();
  void report(ApplicationReport::State state, std::string problem);

  const HostOptions& host_;
  child::ExitLog& exits_;
  ContainerWatch& watch_;
  const WorkloadSurroundings surroundings_;
  ProjectSetup setup_;
  ContainerAdmission admission_;
  ServiceStates states_;
  DefinitionWatch definition_;
  std::unique_ptr<child::HealthCheck> health_;
  ProjectStatus status_;
  Phase phase_ = Phase::down;
  ApplicationReport::State judged_state_ = ApplicationReport::State::starting;
  std::vector<Container> containers_;
  // Of the news at the last survey, and at the last start.
  std::optional<std::uint64_t> changes_;
  std::uint64_t interruptions_ = 0;
  bool is_unsettled_ = false;
  bool is_tended_by_user_ = false;
  // The fault is in the volume's files, so another host would fare no better.
  bool has_bad_files_ = false;
  bool is_leaving_ = false;
  bool has_adopted_ = false;
  std::string note_;
  std::string last_failure_;
  SteadyTime retry_at_;
  SteadyTime sound_since_ = SteadyTime::clock::now();
  BackgroundJob job_;
};

}  // namespace quorate::volume
