// One life of a mount, and the processes that have its files open. All of the mount from its
// MountEntry down is real. This stands for the kernel, libfuse and MountProcess.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <list>
#include <memory>
#include <string>
#include <utility>

#include "clients/mount/mount_entry.hpp"
#include "tests/contract/sqlite/shuffled_writes.hpp"
#include "tests/mount/sim/plan.hpp"
#include "tests/mount/sim/sim_cluster.hpp"

namespace quorate::mount_sim {

// A connection to a file in this directory goes to the mount of the process that opens it.
inline constexpr std::string_view kMountDirectory = "/simulated mount";

class SimMount;

// The files of the database, until they end. The kernel's cache has the WAL index.
struct Inodes {
  std::shared_ptr<mount::MountedDatabase> database;
  std::deque<std::array<char, 32UL * 1024>> wal_index = {};
};

// An application or a helper, with one connection at a time.
class Client : public Process, public mount::LockCaller {
 public:
  Client(SimMount& of, bool helps) : mount(of), is_helper_(helps) {}

  bool is_helper() const override { return is_helper_; }
  std::uint64_t thread() const override { return owner; }
  std::string read_mapped(std::size_t size) override;
  bool stop() override;

  // Runs a request of the kernel in the mount.
  void request(const std::function<void()>& work);
  std::uint64_t handle_of(mount::Part part) const { return owner + std::to_underlying(part); }
  void close(mount::Part part);
  // Kills it. Its files are closed once the mount has responded to its last request.
  void end();
  bool has_open_files() const { return has_open_files_; }

  SimMount& mount;
  const std::uint64_t owner = random().next();
  // Null until it opens the database.
  std::shared_ptr<Inodes> inodes;
  // To the WAL, since it has last taken or freed a lock.
  bool has_written = false;
  // SQLite then does not publish a commit that the mount has accepted.
  bool fails_after_commit = false;
  // The mount does not recognise its commit.
  bool commits_unnoticed = false;
  bool shuffles_writes = false;
  // If so, while it has the WAL open.
  std::optional<testing::ShuffledWrites> shuffled;

 private:
  const bool is_helper_;
  bool is_waiting_ = false;
  bool has_open_files_ = true;
};

class SimMount : public Process {
 public:
  SimMount(SimCluster& cluster, LinkFaults& link, const HostPlan& plan,
           const std::filesystem::path& cache);

  const mount::MountContext& context() const { return context_; }
  // Blocks a thread of this process. An exclusive mount stands by until it owns the database.
  Result<void> start();
  // Whether MountProcess would stop.
  bool must_stop();
  // Blocks, and returns null if the database cannot be opened.
  std::shared_ptr<Inodes> open(bool is_helper);
  void damage_wal_index();

  Client& new_client(bool is_helper);
  // Returns those that are alive.
  std::vector<Client*> clients(bool are_helpers);
  // Kills it and its clients.
  void end();

  // Another program writes into the database file during the next checkpoint.
  bool has_stray_write = false;
  // The mount may then kill a writer.
  bool has_had_disorder = false;

 private:
  Result<void> run_helper(const mount::HelperJob& job);

  const std::atomic<bool> is_cancelled_ = false;
  ClusterClient link_;
  fuse::MountLease lease_;
  const mount::BareDirectory bare_directory_;
  const mount::MountContext context_;
  std::shared_ptr<mount::MountEntry> entry_;
  std::shared_ptr<Inodes> inodes_;
  std::list<Client> clients_;
  bool has_lost_database_ = false;
};

}  // namespace quorate::mount_sim
