// The HostedApplication of a real machine: a FUSE mount, a workload, the relay, the
// address that clients use, and reports to systemd.
//
// Threads: the main thread. It lives as long as the process.
#pragma once

#include "base/process/service_manager.hpp"
#include "base/util/checked_mutex.hpp"
#include "base/util/stall_watch.hpp"
#include "clients/child/leased_command.hpp"
#include "clients/volume/address/floating_address.hpp"
#include "clients/volume/address/takeover_program.hpp"
#include "clients/volume/host/host_options.hpp"
#include "clients/volume/host/hosted_application.hpp"
#include "clients/volume/host/link_watch.hpp"
#include "clients/volume/host/workload.hpp"
#include "clients/volume/kernel/mapping_writer.hpp"
#include "clients/volume/kernel/volume_mount.hpp"

namespace quorate::volume {

// Puts those that are not empty into one line.
std::string join_problems(std::initializer_list<std::string> problems);

class LocalApplication final : public HostedApplication {
 public:
  // The options and the workload outlive it. That is null to mount only. Create it before any other
  // thread.
  LocalApplication(const HostOptions& options, Workload* workload,
                   std::function<child::Successors()> find_successors)
      : options_(options), workload_(workload), find_successors_(std::move(find_successors)) {}

  // It gets a beat from each poll_stop_request().
  StallWatch& rounds() { return rounds_; }
  // Any thread may call these. See MountReport.
  ApplicationReport report(bool has_failing_cache) const;
  std::string problem() const;
  // Called in each round of a standby.
  void stand_by();

  bool poll_stop_request() override;
  void announce(const std::string& status) override;
  Result<void> start(VolumeTree& tree, Shipper& shipper, ResponseGate gate,
                     std::function<std::chrono::milliseconds()> time_left) override
      EXCLUDES(relay_mutex_);
  Result<std::optional<int>> poll() override EXCLUDES(relay_mutex_);
  void note_commit() override EXCLUDES(relay_mutex_);
  bool is_unmounted() const override { return mount_.has_ended(); }
  bool gives_up() const override { return workload_ != nullptr && workload_->gives_up(); }
  bool should_move() override;
  void terminate() override;
  void kill() override {
    if (workload_ != nullptr) workload_->kill();
  }
  bool is_gone() override { return workload_ == nullptr || workload_->is_gone(); }
  Result<void> write_back() override;
  bool has_responses() override EXCLUDES(relay_mutex_);
  void keep_responses() override EXCLUDES(relay_mutex_);
  void close() override EXCLUDES(relay_mutex_);
  // Without a workload, the mount stays. Once it is dead, it keeps applications from continuing in
  // the directory beneath.
  void unmount() override;

  // After close(): waits for slow clients, at most for the stop timeout. The rest get a reset.
  void deliver_responses() EXCLUDES(relay_mutex_);

  // One of these comes last. Only an orderly exit uncovers the directory.
  void prepare_exit(bool is_orderly);
  void prepare_restart() const { ::setrlimit(RLIMIT_NOFILE, &open_files_); }

 private:
  HeldOutput* held_output() { return workload_ != nullptr ? workload_->held_output() : nullptr; }
  CallerHooks caller_hooks(VolumeTree& tree);
  PassedFiles::AskForBypass bypass_rule();
  void watch_relay() EXCLUDES(relay_mutex_);

  const HostOptions& options_;
  Workload* const workload_;
  const std::function<child::Successors()> find_successors_;
  const ServiceManager manager_ = ServiceManager::take_from_environment();
  const rlimit open_files_ = child::raise_open_files();
  child::SignalRelay& signals_ = child::SignalRelay::of_process();
  std::optional<VolumeCalls> calls_;
  VolumeMount mount_;
  FileHelper helper_;
  std::optional<MappingWriter> mappings_;
  LinkWatch links_;
  FloatingAddress address_;
  TakeoverProgram takeover_program_;
  Mutex relay_mutex_;
  std::unique_ptr<ResponseRelay> relay_ GUARDED_BY(relay_mutex_);
  // Reports must not wait for that mutex.
  std::atomic<bool> is_relay_full_ = false;
  std::string status_ = "Starting.";
  SteadyTime next_report_;
  SteadyTime successor_check_due_;
  StallWatch rounds_;
  bool is_mounted_ = false;
  bool has_asked_for_time_ = false;
  bool is_terminated_ = false;
  bool keeps_responses_ = false;
};

}  // namespace quorate::volume
