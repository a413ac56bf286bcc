#include "clients/volume/compose/compose_workload.hpp"

#include <cstdlib>
#include <utility>

#include "clients/child/child_program.hpp"
#include "clients/child/lease_clock.hpp"
#include "clients/child/signal_relay.hpp"
#include "clients/volume/compose/container_gate.hpp"
#include "clients/volume/compose/project_readiness.hpp"
#include "clients/volume/compose/project_set.hpp"
#include "clients/volume/host/directory_guard.hpp"

namespace quorate::volume {
namespace {

// The clock's jitter is no renewal.
constexpr std::chrono::milliseconds kLeastRenewal{10};
// Without containers, a stop waits this long for the projects to note the user's last commands.
constexpr std::chrono::seconds kMaxRecordingTime{3};

// The main thread only talks to the fence, and reads what the other threads have found. Those of a
// standby and an owner may each wait for Docker.
class ComposeWorkload final : public Workload {
 public:
  ComposeWorkload(const HostOptions& host, HostState& state, const ComposeOptions& options)
      : host_(host), state_(state), options_(options) {}

  Result<void> stand_by() override {
    if (watch_) return {};
    watch_.emplace(host_.directory);
    if (host_.holds_packets) gate_.emplace(*watch_, fence_, host_.directory);
    readiness_.emplace(host_, *watch_);
    is_watching_ = true;
    return {};
  }

  void follow(Follower& follower) override {
    if (!std::exchange(is_guarded_, true)) guard_directory(host_.directory);
    readiness_->follow(follower.files());
  }

  void reap_others() override { child::reap_other_children(); }

  Result<void> start(WorkloadSurroundings surroundings) override {
    const int gate_tables = gate_ ? gate_->open(*surroundings.gate) : -1;
    if (auto started = fence_.start(surroundings.fuse_device, gate_tables); !started)
      return started;
    lease_left_ = surroundings.lease_left;
    renew();
    readiness_->cancel();
    // Nothing that has started before may continue on the directory beneath.
    watch_->give_to(nullptr);
    watch_->give_to(&fence_);
    if (gate_) gate_->start();
    projects_.emplace(host_, options_, *watch_, surroundings, state_.exits);
    is_started_ = true;
    return {};
  }

  void prepare_reading(InodeId inode, pid_t thread) override {
    if (is_started_) projects_->prepare_reading(inode, thread);
  }

  HeldOutput* held_output() override { return is_watching_ && gate_ ? &*gate_ : nullptr; }

  Result<std::optional<int>> poll() override {
    renew();
    if (fence_.has_ended())
      return fail(ErrorCode::io_error, "The containers' fence has ended, so they are killed.");
    if (auto watched = watch_->check_progress(); !watched) return fail(watched);
    if (const Result<void> held = gate_ ? gate_->check() : Result<void>(); !held)
      return fail(ErrorCode::io_error, "Cannot hold the containers' packets, so they are killed. " +
                                           held.error().message);
    const ProjectSetStatus status = projects_->status();
    state_.failures = status.failures;
    state_.failed_project = status.failed_project;
    const std::chrono::milliseconds now = child::since_boot();
    child::Observation seen{.stop_timeout = stop_timeout()};
    if (is_terminated_ || child::SignalRelay::of_process().is_stop_requested())
      seen.request = child::Observation::Request::stop;
    if (stopped_at_ && (status.has_stopped || now - *stopped_at_ >= kMaxRecordingTime) && is_gone())
      seen.condition = child::Observation::Condition::ended;
    const child::Decision decision = supervisor_.step(now, seen);
    if (decision.action == child::Decision::Action::terminate) {
      stopped_at_ = now;
      projects_->stop();
    }
    if (decision.action != child::Decision::Action::end) return std::nullopt;
    const bool is_overdue = decision.is_overdue && !is_gone();
    if (is_overdue) child::warn_of_kill(seen.stop_timeout);
    return is_overdue ? EXIT_FAILURE : EXIT_SUCCESS;
  }

  bool gives_up() const override { return is_started_ && projects_->status().gives_up; }

  void terminate() override { is_terminated_ = true; }

  std::chrono::milliseconds stop_timeout() const override {
    return host_.supervision.stop_timeout.value_or(is_started_ ? projects_->status().stop_timeout
                                                               : child::kDefaultStopTimeout);
  }

  // The fence does the same, but it may be paused or dead.
  void kill() override {
    if (!is_started_) return;
    projects_->cancel();
    watch_->give_to(nullptr);
    fence_.end();
  }

  bool is_gone() override { return !watch_ || !has_processes(watch_->known()); }
  void close() override {
    if (gate_) gate_->close();
  }
  bool contains(pid_t thread) const override {
    return is_watching_ && is_in_container(thread, watch_->known());
  }
  ApplicationReport report() const override { return summary()->report; }

  std::vector<ProjectReport> projects() const override {
    std::vector<ProjectReport> all = summary()->projects;
    if (is_started_ && gate_) gate_->describe(all);
    return all;
  }

  std::string problem() const override {
    if (is_started_) return summary()->problem;
    return is_watching_ ? readiness_->problem() : kUnrehearsed;
  }

 private:
  std::shared_ptr<const ProjectsSummary> summary() const {
    return is_started_ ? projects_->summary() : std::make_shared<ProjectsSummary>();
  }

  // The clock is read first, so that a pause in between cannot extend the lease.
  void renew() {
    const std::chrono::milliseconds now = child::since_boot();
    const std::chrono::milliseconds end = now + lease_left_();
    if (std::chrono::abs(end - lease_end_) >= kLeastRenewal) fence_.renew(lease_end_ = end);
  }

  const HostOptions& host_;
  HostState& state_;
  const ComposeOptions& options_;
  ContainerFence fence_;
  // Other threads may use these once the flag after them is set.
  std::optional<ContainerWatch> watch_;
  std::optional<ContainerGate> gate_;
  std::optional<ProjectReadiness> readiness_;
  std::atomic<bool> is_watching_ = false;
  std::optional<ProjectSet> projects_;
  std::atomic<bool> is_started_ = false;
  std::function<std::chrono::milliseconds()> lease_left_;
  std::chrono::milliseconds lease_end_{0};
  child::Supervisor supervisor_{false};
  std::optional<std::chrono::milliseconds> stopped_at_;
  bool is_terminated_ = false;
  bool is_guarded_ = false;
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
