// Follows Docker's events, to know the containers that belong to a volume: those of its projects,
// and any other with a mount in it. While the host is the owner, it gives them to the fence, before
// they start. At all other times, it kills those that run.
//
// Threads: two of its own. Any may call it. It lives as long as the process.
#pragma once

#include <thread>

#include "base/util/checked_mutex.hpp"
#include "base/util/waiting.hpp"
#include "clients/volume/compose/container_cgroups.hpp"
#include "clients/volume/compose/container_fence.hpp"
#include "clients/volume/compose/containers.hpp"

namespace quorate::volume {

struct DockerNews {
  // Grows with each event that concerns the volume.
  std::uint64_t changes = 0;
  // Grows when a Docker volume, a network or an image is removed.
  std::uint64_t removals = 0;
  // Grows when the daemon has ended, however soon it is back.
  std::uint64_t interruptions = 0;
  // Those that a user has stopped or killed, and not started since.
  ContainerIds stopped = {};
  // Empty while Docker responds.
  std::string problem = {};
  SteadyTime heard_at = SteadyTime::clock::now();
};

// Whether Compose has created it from a definition in the directory.
bool is_defined_in(const ListedContainer& container, const std::filesystem::path& directory);

// What is known of some containers. It differs after each event of one of them.
struct WatchedContainers {
  std::vector<ListedContainer> containers = {};
  std::vector<std::uint64_t> marks = {};
};

struct MarkedContainer {
  ListedContainer listed;
  // Of its project. Empty unless that is in the volume.
  std::string path;
  // The count of changes at its last event.
  std::uint64_t mark = 0;
};

class ContainerWatch {
 public:
  // The directory is canonical.
  explicit ContainerWatch(std::filesystem::path directory);

  // The fence outlives it. Null makes it kill the containers again, at once.
  void give_to(const ContainerFence* fence) EXCLUDES(mutex_);
  // Further containers that belong to the volume: by the name of the project at this path, or by
  // one of its Docker volumes.
  void include(const std::string& path, std::string project, std::set<std::string> volumes)
      EXCLUDES(mutex_);
  // Docker no longer has it.
  void forget(const std::string& container) EXCLUDES(mutex_);
  // They count as stopped by the user.
  void note_stopped(const ContainerIds& containers) EXCLUDES(mutex_);

  // Asks Docker, and returns those that belong to the volume. They are fenced or killed by then.
  Result<std::vector<ListedContainer>> list() EXCLUDES(mutex_);
  // Fails while list() hangs in a file system. Does not block.
  Result<void> check_progress() const EXCLUDES(mutex_);
  // All that it knows of. Does not block.
  ContainerIds known() const EXCLUDES(mutex_);
  // The same for the project at this path, or with "" for those of no project.
  WatchedContainers known_at(const std::string& path) const EXCLUDES(mutex_);
  // These two are by the containers' ids.
  std::map<std::string, MarkedContainer> known_with_marks() const EXCLUDES(mutex_);
  std::map<std::string, std::uint64_t> marks() const EXCLUDES(mutex_);
  std::set<std::string> project_paths() const EXCLUDES(mutex_);
  DockerNews news() const EXCLUDES(mutex_);
  // Returns early once `changes` has grown, or after wake().
  void wait_for_change(std::uint64_t changes, SteadyTime deadline) EXCLUDES(mutex_);
  void wake() EXCLUDES(mutex_);

 private:
  struct Place {
    bool uses_directory = false;
    // Of the project that has created it. Empty unless that is in the volume.
    std::string path = {};
  };
  struct Included {
    std::string project;
    std::set<std::string> volumes;
  };

  Place place_of(const ListedContainer& container) const;
  bool is_included(const ListedContainer& container) const REQUIRES(mutex_);
  std::string path_of(const MarkedContainer& container) const REQUIRES(mutex_);
  ContainerIds known_ids() const REQUIRES(mutex_);
  SteadyTime follow_events() EXCLUDES(mutex_);
  SteadyTime await_end_of_daemon() EXCLUDES(mutex_);
  // Returns the lines of the first events after `since_ns_`, or nothing after a while.
  Result<std::string> await_events() const;
  void note_event(const JsonTree& event) EXCLUDES(mutex_);

  const std::filesystem::path directory_;
  // Only the thread of the events uses these two. The first is a Unix time.
  std::int64_t since_ns_ = 0;
  bool is_list_due_ = true;
  mutable Mutex mutex_;
  ConditionVariable changed_;
  const ContainerFence* fence_ GUARDED_BY(mutex_) = nullptr;
  // By their paths.
  std::map<std::string, Included> included_ GUARDED_BY(mutex_);
  std::map<std::string, MarkedContainer> known_ GUARDED_BY(mutex_);
  // For all containers of the machine, by id and number of mounts.
  std::map<std::string, Place> places_ GUARDED_BY(mutex_);
  // When each call of list() that follows links has begun to.
  std::multiset<SteadyTime> searches_ GUARDED_BY(mutex_);
  DockerNews news_ GUARDED_BY(mutex_);
  std::jthread event_thread_;
  std::jthread daemon_thread_;
};

}  // namespace quorate::volume
