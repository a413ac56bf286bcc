// Runs all projects of an owner side by side, finds those that the user adds, and decides for the
// whole volume when to leave it.
//
// Threads: one of its own. Any may call it. It lives as long as the process.
#pragma once

#include "clients/volume/compose/project_restore.hpp"
#include "clients/volume/compose/project_run.hpp"
#include "clients/volume/host/workload.hpp"

namespace quorate::volume {

struct ProjectSetStatus {
  std::chrono::milliseconds stop_timeout = child::kDefaultStopTimeout;
  // After stop().
  bool has_stopped = false;
  // Another host should try. The next two say why, as those of HostState.
  bool gives_up = false;
  child::FailureStreak failures = {};
  std::string failed_project = {};
};

class ProjectSet {
 public:
  // The references outlive it.
  ProjectSet(const HostOptions& host, const ComposeOptions& options, ContainerWatch& watch,
             const WorkloadSurroundings& surroundings, child::ExitLog& exits);

  ProjectSetStatus status() const EXCLUDES(mutex_);
  std::shared_ptr<const ProjectsSummary> summary() const EXCLUDES(mutex_);
  // If the user's Compose opens a definition, blocks until the project's Docker volumes exist.
  void prepare_reading(InodeId inode, pid_t thread);
  // Stops all containers in their order.
  void stop();
  // Kills its programs, and starts no others.
  void cancel() EXCLUDES(mutex_);

 private:
  void run();
  void prepare();
  void dispatch() EXCLUDES(mutex_);
  void add(const std::string& path, ProjectRun::Origin origin) EXCLUDES(mutex_);
  void tend_volume();
  void bear_silence(const DockerNews& news);
  void finish() EXCLUDES(mutex_);
  void publish(const DockerNews& news) EXCLUDES(mutex_);
  // Any thread may call these two.
  bool others_work(const std::string& path) const EXCLUDES(mutex_);
  std::map<std::string, std::shared_ptr<ProjectRun>> runs() const EXCLUDES(mutex_);

  VolumeTree& tree_;
  TreeReader files_{tree_};
  RecordKeeper records_;
  UserCommands user_;
  ProjectContext context_;
  // For the containers of no project.
  ContainerAdmission strays_{context_, context_.directory_at(kTopPath)};
  std::vector<std::uint64_t> stray_marks_;
  std::uint64_t removals_ = 0;
  ProjectRestore restore_{context_};
  // For the preparation.
  child::Supervisor supervisor_{true};
  Result<void> prepared_;
  std::atomic<bool> is_prepared_ = false;
  std::atomic<bool> must_stop_ = false;
  std::atomic<bool> is_cancelled_ = false;
  // Set once it stops so that another host tries.
  std::optional<SteadyTime> leave_at_;
  // All are usually empty.
  std::string foreign_docker_;
  std::string record_problem_;
  std::string of_others_;
  SteadyTime others_due_;
  ProjectSetStatus next_status_;
  mutable Mutex mutex_;
  // By their paths.
  std::map<std::string, std::shared_ptr<ProjectRun>> runs_ GUARDED_BY(mutex_);
  std::set<std::string> working_ GUARDED_BY(mutex_);
  ProjectSetStatus status_ GUARDED_BY(mutex_);
  std::shared_ptr<const ProjectsSummary> summary_ GUARDED_BY(mutex_) =
      std::make_shared<ProjectsSummary>();
  std::jthread thread_;
};

}  // namespace quorate::volume
