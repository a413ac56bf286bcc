#include "clients/volume/host/ownership.hpp"

#include <spdlog/spdlog.h>

#include <thread>
#include <utility>

#include "clients/child/supervisor.hpp"
#include "clients/volume/kernel/sqlite_recovery.hpp"

namespace quorate::volume {
namespace {

constexpr fuse::Millis kSupervisionPause{20};
constexpr fuse::Millis kTransitionPause{5};
// For each step of an orderly end.
constexpr std::chrono::seconds kMaxFlushTime{30};
// A frozen command cannot answer a request to stop.
constexpr std::chrono::seconds kMaxFrozenStopTime{8};
constexpr fuse::Millis kMaxDrainTime{400};

}  // namespace

Ownership::Ownership(HostParts host, std::unique_ptr<VolumeTree> tree)
    : host_(host),
      tree_(std::move(tree)),
      shipper_(create_shipper(*tree_, host.link,
                              {.mount = host.lease.owner().mount,
                               .on_failure = std::bind_front(&Ownership::note_failure, this),
                               .on_commit = [this] { host_.application.note_commit(); },
                               .before_commit = [this] { hold_if_unmounted(); }})) {}

Result<OwnershipEnd> Ownership::run() {
  Result<OwnershipEnd> end = serve();
  const bool has_exited = end && end->kind == OwnershipEnd::Kind::exited;
  if (end) {
    if (const Result<void> flushed = flush(); !flushed) {
      end = fail(flushed.error().code,
                 "The last changes could not be committed. " + flushed.error().message);
    }
  }
  abandon();
  const std::optional<ShippingFailure> failed = failure();
  host_.application.close();
  // The successor need not wait for the unmount. After a failure, the release may wait for longer.
  if (end) end->is_released = release_volume(host_);
  host_.application.unmount();
  if (!end) release_volume(host_);
  if (end || has_exited || !failed || !failed->is_volume_lost ||
      host_.application.poll_stop_request())
    return end;
  spdlog::warn("{}", end.error().message);
  return OwnershipEnd{.kind = OwnershipEnd::Kind::lost};
}

Result<OwnershipEnd> Ownership::serve() {
  const auto mend = [this] { return prepare_sqlite_recovery(*tree_); };
  if (auto mended = run_beside(SteadyTime::max(), mend); !mended) return fail(mended);
  if (auto valid = wait_until(SteadyTime::max(), [this] { return permit_.is_valid(); }); !valid)
    return fail(valid);
  if (host_.application.poll_stop_request()) return OwnershipEnd();
  const auto time_left = [this] {
    return obeys(VolumeRule::freeze_in_time) ? permit_.time_left() : fuse::Millis(kLongestLeaseMs);
  };
  const ResponseGate gate(*shipper_, permit_);
  if (auto started = host_.application.start(*tree_, *shipper_, gate, time_left); !started)
    return fail(started);
  return supervise();
}

Result<OwnershipEnd> Ownership::supervise() {
  bool is_moving = false;
  for (bool was_valid = true;; std::this_thread::sleep_for(kSupervisionPause)) {
    if (auto tended = tend(); !tended) return fail(tended);
    const Result<std::optional<int>> code = host_.application.poll();
    if (!code) return fail(code);
    if (code->has_value()) {
      if (is_moving) break;
      return OwnershipEnd{.exit_code = **code};
    }
    if (host_.application.gives_up()) break;
    if (permit_.is_valid() != was_valid) {
      was_valid = !was_valid;
      host_.application.announce(was_valid ? "Continuing. This host still owns the volume."
                                           : "Frozen until the lease is renewed.");
    }
    const bool is_asked = shipper_->state().is_move_requested;
    if (!is_moving && (is_asked || host_.application.should_move())) {
      host_.application.announce(is_asked ? "Leaving the volume, for a move or a restore."
                                          : "Leaving the volume, since clients cannot reach it.");
      host_.application.terminate();
      is_moving = true;
    }
  }
  return OwnershipEnd{.kind = OwnershipEnd::Kind::moved};
}

Result<void> Ownership::flush() {
  HostedApplication& application = host_.application;
  const auto deadline = [] { return fuse::Clock::now() + kMaxFlushTime; };
  application.kill();
  is_killed_ = true;
  if (!obeys(VolumeRule::ship_before_release)) return {};
  bool is_gone = false;
  const auto is_gone_or_stuck = [&, stuck_at = fuse::Clock::now() + child::kMaxKillTime] {
    is_gone = application.is_gone();
    return is_gone || fuse::Clock::now() >= stuck_at;
  };
  if (auto waited = wait_until(deadline(), is_gone_or_stuck); !waited) return waited;
  if (!is_gone)
    spdlog::warn("A killed process has not ended yet. It loses access to the volume's files.");
  // One file's failure must not keep the others from being committed.
  Result<void> written;
  const auto write_back = [&] {
    written = application.write_back();
    return Result<void>();
  };
  if (auto waited = run_beside(deadline(), write_back); !waited) return waited;
  const std::uint64_t ticket = shipper_->request_all();
  if (auto sent = wait_until(deadline(), [&] { return shipper_->wait_for(ticket, {}); }); !sent)
    return sent;
  [[maybe_unused]] const Result<void> drained =
      wait_until(fuse::Clock::now() + kMaxDrainTime, [&] { return !application.has_responses(); });
  if (is_gone && written && permit_.is_valid()) application.keep_responses();
  return written;
}

// In this order, neither a failed call nor the end of a connection reaches anybody.
void Ownership::abandon() {
  permit_.revoke();
  host_.application.kill();
  is_killed_ = true;
  shipper_->release();
}

// The commit may refer to a file that has missed the volume, so the application must not see it
// succeed, and no response may pass.
void Ownership::hold_if_unmounted() {
  if (!host_.application.is_unmounted()) return;
  permit_.revoke();
  poll_until(fuse::Clock::now() + kMaxFlushTime, kTransitionPause,
             [this] { return is_killed_.load(); });
}

Result<void> Ownership::tend() {
  if (const std::optional<ShippingFailure> failed = failure()) return fail(failed->error);
  permit_.update(host_.lease, *shipper_);
  const SteadyTime now = fuse::Clock::now();
  if (!host_.application.poll_stop_request() || permit_.is_valid()) {
    give_up_at_.reset();
  } else if (!give_up_at_) {
    give_up_at_ = now + kMaxFrozenStopTime;
  } else if (now >= *give_up_at_) {
    return fail(ErrorCode::node_unavailable,
                "The cluster does not respond, so this host stops without a last commit.");
  }
  return {};
}

Result<void> Ownership::wait_until(SteadyTime deadline, const std::function<bool()>& is_met) {
  Result<void> tended;
  const auto is_over = [&] {
    tended = tend();
    return !tended || is_met();
  };
  if (poll_until(deadline, kTransitionPause, is_over)) return tended;
  return fail(ErrorCode::deadline_exceeded,
              "The host has waited for them for " + std::to_string(kMaxFlushTime.count()) + " s.");
}

Result<void> Ownership::run_beside(SteadyTime deadline, const std::function<Result<void>()>& work) {
  Result<void> result;
  std::atomic<bool> is_done = false;
  std::jthread worker([&] {
    result = work();
    is_done = true;
  });
  const Result<void> waited = wait_until(deadline, [&] { return is_done.load(); });
  if (!waited) abandon();
  worker.join();
  return waited ? result : waited;
}

void Ownership::note_failure(const ShippingFailure& failure) {
  permit_.revoke();
  const MutexLock lock(mutex_);
  failure_ = failure;
}

std::optional<ShippingFailure> Ownership::failure() const {
  const MutexLock lock(mutex_);
  return failure_;
}

}  // namespace quorate::volume
