#include "clients/volume/host/local_application.hpp"

#include <spdlog/spdlog.h>

#include <cstdlib>

#include "clients/child/child_program.hpp"
#include "clients/child/process_freezer.hpp"
#include "clients/fuse/mount_point.hpp"
#include "clients/volume/copy/mode_without_acl.hpp"
#include "clients/volume/host/volume_opening.hpp"
#include "clients/volume/kernel/outdated_files.hpp"
#include "clients/volume/kernel/request_caller.hpp"
#include "clients/volume/tree/change_outbox.hpp"
#include "clients/volume/tree/running_user.hpp"

namespace quorate::volume {
namespace {

constexpr std::chrono::seconds kWatchdogPause{1};
constexpr std::chrono::seconds kMoveCheckPause{1};
constexpr std::chrono::seconds kMaxWriteBackTime{25};
// For the last commit, after the application has ended.
constexpr std::chrono::seconds kLastCommitTime{90};
constexpr std::chrono::milliseconds kDeliveryPause{20};
// If a commit takes longer, a failed health check may be the cluster's fault.
constexpr std::chrono::seconds kPromptCommitTime{1};

// A new volume takes the mode and owner of the directory that it covers, which may be private.
Result<void> inherit_access(VolumeTree& tree, const std::filesystem::path& directory) {
  const OrErrno<struct stat> root = tree.status(kRootInode);
  // All three times are equal until the root first changes.
  const auto is_last_change = [&](const timespec& time) {
    return time.tv_sec == root->st_ctim.tv_sec && time.tv_nsec == root->st_ctim.tv_nsec;
  };
  if (!root || tree.outbox().first_state().last_inode != kRootInode ||
      !is_last_change(root->st_atim) || !is_last_change(root->st_mtim))
    return {};
  StatusChange change{.mode = S_IRWXU};
  if (struct stat bare{};
      !fuse::has_dead_mount(directory) && ::stat(directory.c_str(), &bare) == 0) {
    change = {.mode = mode_without_acl(directory, bare.st_mode),
              .user = bare.st_uid,
              .group = bare.st_gid};
  }
  if (tree.change_status(kRootInode, change)) return {};
  return fail(ErrorCode::io_error, "Cannot give the volume the mode of " + directory.string());
}

}  // namespace

std::string join_problems(std::initializer_list<std::string> problems) {
  std::string line;
  for (const std::string& each : problems) line += (line.empty() || each.empty() ? "" : " ") + each;
  return line;
}

// An application is not sound if it cannot write, writes past the volume, or cannot be reached.
ApplicationReport LocalApplication::report(bool has_failing_cache) const {
  using State = ApplicationReport::State;
  ApplicationReport report = workload_ != nullptr ? workload_->report() : ApplicationReport();
  if (report.state != State::running && report.state != State::none) return report;
  if (!takeover_program_.problem().empty()) report.state = State::starting;
  if (has_failing_cache || !address_.problem().empty() || !links_.problem().empty())
    report.state = State::unhealthy;
  return report;
}

std::string LocalApplication::problem() const {
  return join_problems({workload_ != nullptr ? workload_->problem() : "", address_.problem(),
                        takeover_program_.problem(), links_.problem(),
                        is_relay_full_ ? describe_full_relay() : ""});
}

void LocalApplication::stand_by() {
  if (options_.floating_address) address_.stand_by(*options_.floating_address);
}

bool LocalApplication::poll_stop_request() {
  rounds_.beat();
  if (workload_ != nullptr) {
    workload_->reap_others();
  } else {
    child::reap_other_children();
  }
  if (fuse::Clock::now() >= next_report_) {
    manager_.report_status(status_);
    next_report_ = fuse::Clock::now() + kWatchdogPause;
  }
  const bool is_requested = signals_.is_stop_requested() || signals_.has_relayed_stop();
  if (is_requested && workload_ != nullptr && !std::exchange(has_asked_for_time_, true))
    manager_.ask_for_time(workload_->stop_timeout() + kLastCommitTime);
  return is_requested;
}

// A standby that runs the application itself is ready, or the machine would never finish booting.
// Otherwise, the units that are ordered after it must find the directory mounted.
void LocalApplication::announce(const std::string& status) {
  if (std::exchange(status_, status) == status) return;
  spdlog::info("{}", status);
  if (is_mounted_ || workload_ != nullptr) {
    manager_.report_ready(status);
  } else {
    manager_.report_status(status);
  }
}

CallerHooks LocalApplication::caller_hooks(VolumeTree& tree) {
  if (workload_ == nullptr) return {};
  CallerHooks hooks{.before_reading = std::bind_front(&Workload::prepare_reading, workload_)};
  if (HeldOutput* const output = held_output()) {
    hooks.mode = [output] {
      RequestCaller& caller = request_caller();
      if (!caller.mode) caller.mode = output->mode_of(caller.thread);
      return *caller.mode;
    };
    hooks.before_socket = [output, &tree](InodeId directory) {
      output->prepare_socket(
          (std::filesystem::path("/") / path_in_tree(tree, directory)).lexically_normal());
    };
  }
  return hooks;
}

PassedFiles::AskForBypass LocalApplication::bypass_rule() {
  if (HeldOutput* const output = held_output())
    return [output](pid_t thread) {
      return BypassPermit{.claim = output->claim_bypass(thread), .obstacle = "has to wait"};
    };
  if (options_.sync != SyncMode::response) return nullptr;
  if (workload_ == nullptr) {
    spdlog::info("Each WAL is written through FUSE, since this host has no command.");
    return nullptr;
  }
  return [this](pid_t thread) {
    return BypassPermit{.claim = workload_->contains(thread) ? std::make_shared<bool>() : nullptr,
                        .obstacle = "is not part of the application"};
  };
}

Result<void> LocalApplication::start(VolumeTree& tree, Shipper& shipper, ResponseGate gate,
                                     std::function<std::chrono::milliseconds()> time_left) {
  if (auto empty = check_hides_no_files(options_.directory); !empty) return empty;
  if (auto inherited = inherit_access(tree, options_.directory); !inherited) return inherited;
  if (!note_running_user(tree))
    spdlog::warn(
        "The volume has no room to note this user, so an export by root may not keep its files' "
        "owner.");
  const auto lease_left = [time_left] { return time_left() - child::kFreezeTime; };
  if (options_.floating_address) {
    if (auto added = address_.start(*options_.floating_address, lease_left); !added) return added;
  }
  calls_.emplace(tree, shipper, options_.sync, caller_hooks(tree));
  gate.follow(calls_->mirrors());
  if (!options_.relay.ports.empty()) {
    Result<std::unique_ptr<ResponseRelay>> relay = start_relay(options_.relay, gate);
    if (!relay) return fail(relay);
    const MutexLock lock(relay_mutex_);
    relay_ = std::move(*relay);
  }
  if (auto mounted = mount_.start(options_.directory, *calls_, bypass_rule()); !mounted)
    return mounted;
  is_mounted_ = true;
  if (auto started = helper_.start(options_.directory); !started) return started;
  mappings_.emplace(*calls_, helper_);
  // The links of a project lead to paths in its containers, whose mounts HazardWatch checks.
  if (!options_.gather) links_.start(tree, options_.directory, options_.local_patterns);
  announce("Mounted on " + options_.directory.string());
  if (!options_.takeover_program.empty())
    takeover_program_.start(options_.takeover_program, options_.name, lease_left);
  if (workload_ == nullptr) return {};
  const auto can_work = [lease_left, &shipper] {
    return shipper.wait_for(shipper.request_commit(), kPromptCommitTime) &&
           lease_left().count() > 0;
  };
  return workload_->start({.tree = &tree,
                           .gate = &gate,
                           .lease_left = lease_left,
                           .cluster = {.can_work = can_work, .find_successors = find_successors_},
                           .fuse_device = mount_.device(),
                           .open_files = open_files_});
}

void LocalApplication::watch_relay() {
  MutexLock lock(relay_mutex_);
  const bool is_full = relay_ != nullptr && relay_->is_full();
  lock.unlock();
  if (is_relay_full_.exchange(is_full) == is_full) return;
  if (is_full) {
    spdlog::warn("{}", describe_full_relay());
  } else {
    spdlog::info("The relay has room for new connections again.");
  }
}

Result<std::optional<int>> LocalApplication::poll() {
  watch_relay();
  if (mappings_) {
    if (auto tended = mappings_->tend(); !tended) return fail(tended);
  }
  if (workload_ == nullptr) {
    if (is_terminated_ || signals_.is_stop_requested() || mount_.has_ended()) return EXIT_SUCCESS;
    return std::nullopt;
  }
  if (!mount_.has_ended()) return workload_->poll();
  spdlog::error("{} was unmounted, covered or moved, so the command is killed.",
                options_.directory.string());
  return EXIT_FAILURE;
}

void LocalApplication::note_commit() {
  if (const HeldOutput* const output = held_output()) output->note_commit();
  const MutexLock lock(relay_mutex_);
  if (relay_ != nullptr) relay_->wake();
}

// A command that has been asked to stop must not get a second signal.
bool LocalApplication::should_move() {
  if (!address_.is_cut_off() || fuse::Clock::now() < successor_check_due_ || poll_stop_request())
    return false;
  successor_check_due_ = fuse::Clock::now() + kMoveCheckPause;
  return find_successors_().has_ready;
}

void LocalApplication::terminate() {
  is_terminated_ = true;
  if (workload_ != nullptr) workload_->terminate();
}

Result<void> LocalApplication::write_back() {
  if (calls_ && !calls_->mirrors().catch_up())
    return fail(ErrorCode::io_error, "The last commits of a WAL cannot be stored.");
  if (!mappings_ || mount_.has_ended()) return {};
  return mappings_->finish(fuse::Clock::now() + kMaxWriteBackTime);
}

bool LocalApplication::has_responses() {
  if (const HeldOutput* const output = held_output()) return output->has_responses();
  const MutexLock lock(relay_mutex_);
  return relay_ != nullptr && relay_->has_responses();
}

// Without a command, the application may still run, and know nothing of the next owner.
void LocalApplication::keep_responses() {
  const MutexLock lock(relay_mutex_);
  keeps_responses_ = workload_ != nullptr && relay_ != nullptr && relay_->has_responses();
  if (keeps_responses_) relay_->finish();
}

void LocalApplication::deliver_responses() {
  if (!keeps_responses_) return;
  announce("The volume is free. Delivering the last responses.");
  poll_until(fuse::Clock::now() + workload_->stop_timeout(), kDeliveryPause, [this] {
    poll_stop_request();
    return !has_responses();
  });
  const MutexLock lock(relay_mutex_);
  relay_.reset();
}

void LocalApplication::close() {
  takeover_program_.stop();
  address_.stop();
  if (!keeps_responses_) {
    const MutexLock lock(relay_mutex_);
    relay_.reset();
  }
  if (workload_ != nullptr) workload_->close();
  if (workload_ == nullptr && mappings_ && calls_ && !mount_.has_ended())
    evict_open_files(*calls_, mount_, helper_);
}

void LocalApplication::unmount() {
  if (workload_ != nullptr) mount_.unmount();
}

void LocalApplication::prepare_exit(bool is_orderly) {
  manager_.report_stopping();
  if (!is_orderly) return;
  if (!is_mounted_) {
    fuse::remove_dead_mount(options_.directory);
  } else if (workload_ == nullptr) {
    mount_.unmount();
  }
}

}  // namespace quorate::volume
