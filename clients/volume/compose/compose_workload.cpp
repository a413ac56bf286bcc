#include "clients/volume/compose/compose_workload.hpp"

#include <spdlog/spdlog.h>

#include <cstdlib>
#include <utility>

#include "clients/child/child_program.hpp"
#include "clients/child/lease_clock.hpp"
#include "clients/child/signal_relay.hpp"
#include "clients/volume/compose/project_readiness.hpp"
#include "clients/volume/compose/project_run.hpp"
#include "clients/volume/host/directory_guard.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kReadyCheckPause{10};
constexpr std::chrono::seconds kUnreadyCheckPause{1};
// The clock's jitter is no renewal.
constexpr std::chrono::milliseconds kLeastRenewal{10};

// The main thread only talks to the fence, and reads what the other threads have found. A standby's
// thread and an owner's may each wait for Docker.
class ComposeWorkload final : public Workload {
 public:
  ComposeWorkload(const HostOptions& host, HostState& state, const ComposeOptions& options)
      : host_(host), state_(state), options_(options) {}

  Result<void> stand_by() override {
    if (watch_) return {};
    watch_.emplace(host_.directory);
    readiness_.emplace(host_.directory);
    standby_thread_ = std::jthread(std::bind_front(&ComposeWorkload::stay_ready, this));
    return {};
  }

  void follow(Follower& follower) override EXCLUDES(mutex_) {
    if (!std::exchange(is_guarded_, true)) guard_directory(host_.directory);
    const Result<void> watched = watch_->check_progress();
    const std::optional<std::string> text =
        follower.read_file(kProjectRecordName, kMaxProjectRecordBytes);
    MutexLock lock(mutex_);
    if (!watched) unreadiness_ = watched.error().message;
    if (!text || std::exchange(record_text_, *text) == *text) return;
    lock.unlock();
    watch_->wake();
  }

  void reap_others() override { child::reap_other_children(); }

  Result<void> start(WorkloadSurroundings surroundings) override EXCLUDES(mutex_) {
    if (auto started = fence_.start(surroundings.fuse_device); !started) return started;
    lease_left_ = surroundings.lease_left;
    renew();
    standby_thread_.request_stop();
    readiness_->cancel();
    // Nothing that has started before may continue on the directory beneath.
    watch_->give_to(nullptr);
    watch_->give_to(&fence_);
    run_.emplace(host_, options_, *watch_, std::move(surroundings), state_);
    const MutexLock lock(mutex_);
    status_ = run_->status();
    owner_thread_ = std::jthread(std::bind_front(&ComposeWorkload::run_project, this));
    return {};
  }

  Result<std::optional<int>> poll() override {
    renew();
    if (fence_.has_ended())
      return fail(ErrorCode::io_error, "The containers' fence has ended, so they are killed.");
    if (auto watched = watch_->check_progress(); !watched) return fail(watched);
    state_.failures = status().failures;
    child::Observation seen{.stop_timeout = stop_timeout()};
    if (is_terminated_ || child::SignalRelay::of_process().is_stop_requested())
      seen.request = child::Observation::Request::stop;
    if (must_stop_ && is_gone()) seen.condition = child::Observation::Condition::ended;
    const child::Decision decision = supervisor_.step(child::since_boot(), seen);
    if (decision.action == child::Decision::Action::terminate) {
      must_stop_ = true;
      watch_->wake();
    }
    if (decision.action != child::Decision::Action::end) return std::nullopt;
    if (decision.is_overdue) child::warn_of_kill(seen.stop_timeout);
    return decision.is_overdue ? EXIT_FAILURE : EXIT_SUCCESS;
  }

  bool gives_up() const override { return status().gives_up; }

  void terminate() override { is_terminated_ = true; }

  std::chrono::milliseconds stop_timeout() const override {
    return host_.supervision.stop_timeout.value_or(status().stop_timeout);
  }

  // The fence does the same, but it may be paused or dead.
  void kill() override {
    if (!run_) return;
    owner_thread_.request_stop();
    run_->cancel();
    watch_->give_to(nullptr);
    fence_.end();
  }

  bool is_gone() override { return !watch_ || !has_processes(watch_->known()); }
  void close() override {}
  bool contains(pid_t thread) const override {
    return watch_ && is_in_container(thread, watch_->known());
  }
  ApplicationReport report() const override { return status().report; }

  std::string problem() const override EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return status_ ? status_->problem : unreadiness_;
  }

 private:
  ProjectStatus status() const EXCLUDES(mutex_) {
    const MutexLock lock(mutex_);
    return status_.value_or(ProjectStatus());
  }

  // The clock is read first, so that a pause in between cannot extend the lease.
  void renew() {
    const std::chrono::milliseconds now = child::since_boot();
    const std::chrono::milliseconds end = now + lease_left_();
    if (std::chrono::abs(end - lease_end_) >= kLeastRenewal) fence_.renew(lease_end_ = end);
  }

  void stay_ready(const std::stop_token& stop) EXCLUDES(mutex_) {
    while (!stop.stop_requested()) {
      const DockerNews news = watch_->news();
      const Result<void> ready = news.problem.empty()
                                     ? check_readiness(stop)
                                     : fail(ErrorCode::node_unavailable, news.problem);
      const std::string problem = ready ? "" : ready.error().message;
      MutexLock lock(mutex_);
      if (std::exchange(unreadiness_, problem) != problem && !stop.stop_requested())
        spdlog::info("{}", ready ? "This host is ready to run the project." : problem);
      lock.unlock();
      watch_->wait_for_change(
          news.changes, SteadyTime::clock::now() + (ready ? kReadyCheckPause : kUnreadyCheckPause));
    }
  }

  Result<void> check_readiness(const std::stop_token& stop) EXCLUDES(mutex_) {
    const Result<std::vector<Container>> containers = inspect_containers(watch_->list());
    if (!containers) return fail(containers);
    // An owner must first note a container's policy.
    for (const Container& each : *containers) {
      if (stop.stop_requested()) return {};
      if (auto switched = switch_off_restarts(each); !switched) return switched;
    }
    MutexLock lock(mutex_);
    // Every host would fail at a damaged one, and the owner says so.
    const ProjectRecord record = ProjectRecord::parse(record_text_).value_or(ProjectRecord());
    lock.unlock();
    return readiness_->check(record);
  }

  void run_project(const std::stop_token& stop) EXCLUDES(mutex_) {
    while (!stop.stop_requested()) {
      const std::uint64_t changes = watch_->news().changes;
      const SteadyTime due = run_->round(must_stop_);
      MutexLock lock(mutex_);
      status_ = run_->status();
      lock.unlock();
      watch_->wait_for_change(changes, due);
    }
    // The last round may have begun a job.
    run_->cancel();
  }

  const HostOptions& host_;
  HostState& state_;
  const ComposeOptions& options_;
  ContainerFence fence_;
  std::optional<ContainerWatch> watch_;
  std::optional<ProjectReadiness> readiness_;
  std::optional<ProjectRun> run_;
  std::function<std::chrono::milliseconds()> lease_left_;
  std::chrono::milliseconds lease_end_{0};
  child::Supervisor supervisor_{false};
  bool is_terminated_ = false;
  bool is_guarded_ = false;
  std::atomic<bool> must_stop_ = false;
  mutable Mutex mutex_;
  std::string record_text_ GUARDED_BY(mutex_);
  std::string unreadiness_ GUARDED_BY(mutex_);
  // Set for an owner.
  std::optional<ProjectStatus> status_ GUARDED_BY(mutex_);
  std::jthread standby_thread_;
  std::jthread owner_thread_;
};

}  // namespace

Result<void> check_compose_host(const HostOptions& host, bool may_ask_docker) {
  if (::geteuid() != 0)
    return fail(ErrorCode::precondition_failed, "--compose requires root. Use sudo.");
  if (auto local = check_docker_address(); !local) return local;
  if (auto usable = check_cgroups(); !usable) return usable;
  if (!may_ask_docker) return {};
  if (auto usable = check_docker_and_compose(); !usable) return usable;
  return check_relay_covers_networks(host);
}

std::unique_ptr<Workload> create_compose_workload(const HostOptions& host, HostState& state,
                                                  const ComposeOptions& options) {
  return std::make_unique<ComposeWorkload>(host, state, options);
}

}  // namespace quorate::volume
