// Prepares a standby for the volume's projects, and finds out whether a takeover would work.
//
// Threads: one of its own. Any may call it, and no call blocks.
#pragma once

#include "clients/volume/compose/container_watch.hpp"
#include "clients/volume/compose/image_stock.hpp"
#include "clients/volume/compose/project_rehearsal.hpp"
#include "clients/volume/host/host_options.hpp"

namespace quorate::volume {

class ProjectReadiness {
 public:
  // The references outlive it.
  ProjectReadiness(const HostOptions& host, ContainerWatch& watch);

  // Call it in each round of the standby. The files outlive it.
  void follow(CopyReader& files);
  // What is missing. Empty if the standby is ready.
  std::string problem() const EXCLUDES(mutex_);
  // For a takeover.
  void cancel();

 private:
  void run(const std::stop_token& stop) EXCLUDES(mutex_);
  // Returns nullopt while the copy is not shown.
  std::optional<Result<void>> check(const DockerNews& news);
  Result<void> keep_containers_down();
  bool read_record(CopyReader& files);
  Result<void> prepare_docker(CopyReader& files);
  Result<void> check_project(const std::string& path, const ProjectRecord& project) const;

  const HostOptions& host_;
  ContainerWatch& watch_;
  std::atomic<CopyReader*> files_ = nullptr;
  // Only follow() uses it.
  std::string seen_stamp_;
  std::optional<std::string> record_stamp_;
  VolumeRecord record_;
  // Those that are up, and have started on some host as they are.
  std::map<std::string, ProjectRecord> expected_;
  bool has_checked_compose_ = false;
  std::uint64_t removals_ = 0;
  std::vector<std::uint64_t> marks_;
  Result<void> docker_;
  SteadyTime docker_due_;
  ImageStock images_;
  ProjectRehearsal rehearsal_;
  mutable Mutex mutex_;
  std::string problem_ GUARDED_BY(mutex_) = kUnrehearsed;
  SteadyTime checked_at_ GUARDED_BY(mutex_) = SteadyTime::clock::now();
  std::jthread thread_;
};

}  // namespace quorate::volume
