// Starts one project of an owner, keeps it running and stops it, as a Supervisor decides. Each long
// step is a job beside its rounds, so that containers are checked meanwhile.
//
// Threads: one of its own, so no project waits for another. Any may call it, and no call blocks.
// Destruction waits for its programs, which it kills.
#pragma once

#include <memory>

#include "clients/volume/compose/project_setup.hpp"
#include "clients/volume/compose/project_status.hpp"
#include "clients/volume/compose/project_survey.hpp"

namespace quorate::volume {

class ProjectRun {
 public:
  enum class Origin : std::uint8_t {
    // The host starts what the record says.
    recorded,
    // The host starts all services.
    defined,
    // The user is creating its containers.
    found,
  };

  // `others_work` is called on its thread. See Observation.
  ProjectRun(const ProjectContext& context, const std::string& path, Origin origin,
             std::function<bool()> others_work);
  ~ProjectRun() { cancel(); }

  ProjectStatus status() const EXCLUDES(mutex_);
  // Stops its containers in their order. That is not the user's wish.
  void stop();
  // It has stopped, or the user has removed the project.
  bool is_over() const { return is_over_; }
  // Kills its programs, and starts no others.
  void cancel();

 private:
  enum class Task : std::uint8_t { none, creating, starting, restarting, stopping };

  void run(const std::stop_token& stop);
  // Returns the pause until the next.
  std::chrono::milliseconds round();
  void end_job(const Result<void>& result);
  void follow(const ProjectSight& sight);
  child::Observation observe(ProjectSight& sight);
  void supervise(ProjectSight sight);
  void begin(Task task, std::function<Result<void>(const ProjectDirectory&)> work);
  void begin_start(const ProjectSight& sight);
  void begin_stop();
  bool is_wanted() const { return is_new_ || survey_.record().is_up(); }
  ApplicationReport::State state_without_docker() const;
  void list_services(const ProjectSight& sight);
  void publish(ApplicationReport::State state, std::string problem) EXCLUDES(mutex_);

  const ProjectContext& context_;
  const std::string path_;
  const std::function<bool()> others_work_;
  std::atomic<bool> must_stop_ = false;
  std::atomic<bool> is_cancelled_ = false;
  std::atomic<bool> is_over_ = false;
  ProjectSurvey survey_{context_, path_, [this] { return is_cancelled_.load(); }};
  ProjectSetup setup_{context_};
  child::Supervisor supervisor_{true};
  std::unique_ptr<child::HealthCheck> health_;
  HostActivity activity_;
  Task task_ = Task::none;
  // Its containers have just been created, and are to start once they are admitted.
  bool is_created_ = false;
  // It is to start although its record has no services yet.
  bool is_new_ = false;
  // Why the last start has failed. Empty after one that has succeeded.
  std::string start_error_;
  std::string last_failure_;
  std::string last_objection_;
  std::string note_;
  // As of the last sight.
  ApplicationReport::State judged_state_ = ApplicationReport::State::starting;
  std::optional<SteadyTime> stop_at_;
  ProjectStatus next_status_;
  mutable Mutex mutex_;
  ProjectStatus status_ GUARDED_BY(mutex_);
  BackgroundJob job_;
  std::jthread thread_;
};

}  // namespace quorate::volume
