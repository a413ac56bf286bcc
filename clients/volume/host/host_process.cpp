#include "clients/volume/host/host_process.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <limits>

#include "base/process/logging.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/volume/host/cache_probe.hpp"
#include "clients/volume/host/host_preparation.hpp"
#include "clients/volume/host/host_restart.hpp"
#include "clients/volume/host/local_application.hpp"
#include "clients/volume/host/options_watch.hpp"
#include "clients/volume/host/owner_watch.hpp"
#include "clients/volume/host/ownership.hpp"
#include "clients/volume/host/standby.hpp"
#include "clients/volume/host/volume_opening.hpp"
#include "clients/volume/link/live_hosts.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate::volume {
namespace {

class HostProcess {
 public:
  HostProcess(ApiClient& server, const HostOptions& options, HostState& state, Workload* workload)
      : server_(server), options_(options), state_(state), workload_(workload) {}

  // Returns the exit code.
  int run() {
    Result<OwnershipEnd> end = stand_by_and_own();
    has_failed_ = !end;
    // The leader would take a standby that leaves with failures for a host that has just failed.
    tried_failures_ = 0;
    lease_.leave();
    application_.deliver_responses();
    if (end && end->kind != OwnershipEnd::Kind::exited) {
      state_.yields = end->kind == OwnershipEnd::Kind::moved;
      state_.stays_stuck_until = watch_->stays_stuck_until();
      application_.prepare_restart();
      if (auto stopped = restart_host(options_, state_, server_.options); !stopped)
        end = fail(stopped);
    }
    application_.prepare_exit(end.has_value());
    return end ? end->exit_code : report_failure(end.error().message);
  }

 private:
  Result<OwnershipEnd> stand_by_and_own() {
    const Result<void> opened = open();
    const Result<bool> owns = opened ? standby_->wait_for_volume() : fail(opened);
    // From here on, even a host that stops has requests to finish.
    signals_.set_cancelling(false);
    if (!owns.value_or(false)) {
      if (standby_ && standby_->may_own()) release_volume(parts());
      if (follower_) note_followed_files();
      if (must_reopen_) return OwnershipEnd{.kind = OwnershipEnd::Kind::lost};
      if (owns || signals_.is_stop_requested()) return OwnershipEnd();
      return fail(owns);
    }
    is_owner_ = true;
    const TreeOptions tree{
        .local_patterns = options_.local_patterns, .user = ::geteuid(), .group = ::getegid()};
    ownership_.emplace(parts(), follower_->into_tree(tree));
    has_ownership_ = true;
    watch_->follow(ownership_->tree());
    write_note(HostNote::Kind::interrupted, ownership_->state(), nullptr);
    Result<OwnershipEnd> end = ownership_->run();
    if (!end || !end->is_released) {
      write_note(HostNote::Kind::interrupted, ownership_->state(), &ownership_->tree());
    } else if (end->kind == OwnershipEnd::Kind::exited) {
      write_note(HostNote::Kind::settled, ownership_->state(), &ownership_->tree());
    } else {
      write_note(HostNote::Kind::settled, ownership_->state(), nullptr);
    }
    return end;
  }

  // Ends the follower's use. Its names fit the files only while it is current.
  void note_followed_files() {
    const std::unique_ptr<VolumeTree> tree =
        follower_->progress().is_current ? follower_->into_tree({}) : nullptr;
    const HostNote::Kind kind = is_rewound_ ? HostNote::Kind::ahead : HostNote::Kind::settled;
    write_note(kind, followed_, tree.get());
  }

  // If the cluster may have lost what the cache has, the host starts again, and judges its note.
  Result<void> check_followed_state(const VolumeState& state) {
    const bool is_restored = state.epoch != followed_.epoch;
    is_rewound_ = !is_restored && state.version < followed_.version;
    must_reopen_ = is_rewound_ || (is_restored && !note_->is_of_cluster(ask_cluster_id(cluster_)));
    if (must_reopen_)
      return fail(ErrorCode::precondition_failed, "The volume has gone back to an earlier state.");
    followed_ = state;
    if (is_restored) write_note(HostNote::Kind::settled, state, nullptr);
    return {};
  }

  std::optional<child::Successors> successors() const {
    return find_successors(cluster_, link_->address(), lease_.owner().mount);
  }

  // Otherwise, this host would get no try at a later fault.
  void forget_mended_failures() {
    constexpr std::chrono::seconds kMendedCheckPause{2};
    if (state_.failures.count() == 0 || fuse::Clock::now() < mended_check_due_) return;
    const SteadyTime now = fuse::Clock::now();
    if (!has_sound_application(cluster_, link_->address(), state_.failed_project)) {
      unsound_at_ = now;
    } else if (state_.failed_project.empty() ||
               now - unsound_at_ >= child::FailureStreak::kLongestPause) {
      spdlog::info("The application works on another host, so its failures here no longer count.");
      state_.failures = {};
      tried_failures_ = 0;
    }
    mended_check_due_ = fuse::Clock::now() + kMendedCheckPause;
  }

  // The volume does not depend on it.
  void write_note(HostNote::Kind kind, const VolumeState& state, VolumeTree* tree) const {
    if (const Result<void> written = note_->write(kind, state, tree); !written)
      spdlog::warn("{}", written.error().message);
  }

  // While the directory has files, the application may still be running on them.
  Result<void> hold_workload() {
    if (workload_ == nullptr || hides_files(options_.directory).value_or(true)) return {};
    return workload_->stand_by();
  }

  Result<void> tend_standby() {
    forget_mended_failures();
    application_.stand_by();
    if (auto empty = check_hides_no_files(options_.directory); !empty || workload_ == nullptr)
      return empty;
    if (auto held = workload_->stand_by(); !held) return held;
    workload_->follow(*follower_);
    return {};
  }

  std::string problem() const {
    return join_problems({probe_->problem(), application_.problem(), options_watch_->problem()});
  }

  // If no standby is better, any may try, so that the status shows why it fails.
  bool holds_back() const {
    const LiveHost own{.id = database_id_text(lease_.owner().mount),
                       .problem = problem(),
                       .has_tried = tried_failures_ != 0};
    return (own.has_tried || !own.problem.empty()) &&
           has_better_standby(cluster_, link_->address(), own);
  }

  Result<void> open() {
    const SteadyTime started_at = fuse::Clock::now();
    const VolumeOpening opening(options_, cluster_, application_);
    if (auto held = hold_workload(); !held) return held;
    if (auto free = opening.check_address(); !free) return free;
    if (options_.imports) {
      if (auto imported = opening.import_files(server_); !imported) return imported;
      if (auto held = hold_workload(); !held) return held;
    }
    Result<VolumeCache> cache = VolumeCache::open(options_.cache, options_.directory);
    if (!cache) return fail(cache);
    cache_ = std::move(*cache);
    const Result<FoundVolume> volume = opening.find_or_create();
    if (!volume) return fail(volume);
    note_.emplace(cache_, options_.name, ask_cluster_id(cluster_));
    if (auto kept = opening.keep_newer_files(*note_, *volume); !kept) return kept;
    followed_ = volume->state;
    follower_ = create_follower(cache_, link_.emplace(cluster_, volume->address),
                                std::bind_front(&HostProcess::check_followed_state, this));
    standby_.emplace(parts(), *follower_,
                     StandbyOptions{.yields = state_.yields,
                                    .started_at = started_at,
                                    .check_host = [this] { return tend_standby(); },
                                    .holds_back = [this] { return holds_back(); }});
    probe_.emplace(cache_.path);
    options_watch_.emplace(options_, cluster_, link_->address());
    watch_.emplace(
        lease_, application_.rounds(),
        OwnerWatch::Link{.steps = link_->stuck_steps(), .stays_until = state_.stays_stuck_until},
        [this] {
          return successors().transform([](const auto& found) { return found.has_ready; });
        },
        [this] { return probe_->stalled_for(); });
    return opening.persist([this] { return lease_.start([this] { return describe(); }); });
  }

  HostParts parts() { return {.link = *link_, .lease = lease_, .application = application_}; }

  MountReport describe() const {
    constexpr fuse::Millis kMaxLag(std::numeric_limits<std::uint32_t>::max());
    MountReport report{.directory = options_.directory, .mode = "exclusive", .databases = 1};
    report.volume = link_->address().id;
    const bool is_owner = is_owner_;
    if (!is_owner) {
      report.mode = "standby";
      report.application.failures = tried_failures_;
    }
    if (options_.floating_address) report.address = options_.floating_address->text();
    report.problem = problem();
    report.exits = state_.exits.list();
    if (is_owner) {
      report.application = application_.report(!probe_->problem().empty());
      if (workload_ != nullptr) report.projects = workload_->projects();
      // Such as a port that is taken. The host's exit code stands in for the command's.
      if (has_failed_ && workload_ != nullptr && report.application.failures == 0)
        report.application = {
            .state = ApplicationReport::State::exited, .exit_code = EXIT_FAILURE, .failures = 1};
    }
    report.is_cache_full = probe_->is_full();
    fuse::Millis lag = is_owner ? watch_->stalled_for() : standby_->lag();
    if (has_ownership_) {
      lag =
          std::max({lag, ownership_->waiting_for(), cache_.pace->crawling_for(fuse::Clock::now())});
    }
    report.lag_ms = static_cast<std::uint32_t>(std::min(lag, kMaxLag).count());
    return report;
  }

  ApiClient& server_;
  const HostOptions& options_;
  HostState& state_;
  Workload* const workload_;
  child::SignalRelay& signals_ = child::SignalRelay::of_process();
  LocalApplication application_{options_, workload_,
                                [this] { return successors().value_or(child::Successors()); }};
  ClusterClient cluster_{*server_.nodes(), server_.options.authorization, signals_.is_cancelled()};
  fuse::MountLease lease_{cluster_, options_.lease};
  VolumeCache cache_;
  std::optional<HostNote> note_;
  std::optional<ClusterVolume> link_;
  std::unique_ptr<Follower> follower_;
  std::optional<Standby> standby_;
  std::optional<Ownership> ownership_;
  std::optional<OwnerWatch> watch_;
  std::optional<CacheProbe> probe_;
  std::optional<OptionsWatch> options_watch_;
  SteadyTime mended_check_due_;
  SteadyTime unsound_at_ = fuse::Clock::now();
  // The latest that the follower has accepted.
  VolumeState followed_;
  bool is_rewound_ = false;
  bool must_reopen_ = false;
  // Not 0 while this standby has had its try at a workload that keeps failing.
  std::atomic<std::uint32_t> tried_failures_ =
      state_.failures.has_ended_turn() ? state_.failures.count() : 0;
  std::atomic<bool> is_owner_ = false;
  std::atomic<bool> has_failed_ = false;
  // Other threads may use ownership_ from then on.
  std::atomic<bool> has_ownership_ = false;
};

}  // namespace

// Threads of libfuse may wait in the kernel for ever, so nothing is destroyed.
void run_host(ApiClient& server, HostOptions options, const CreateWorkload& create_workload) {
  child::SignalRelay::of_process();
  HostState state;
  Result<void> prepared = resume_host(options, state, server.options);
  if (prepared) prepared = prepare_host(server, options);
  if (!prepared) exit_at_once(report_failure(prepared.error().message));
  const std::unique_ptr<Workload> workload = create_workload(options, state);
  HostProcess process(server, options, state, workload.get());
  exit_at_once(process.run());
}

}  // namespace quorate::volume
