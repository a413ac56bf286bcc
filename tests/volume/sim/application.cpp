#include "tests/volume/sim/application.hpp"

#include <algorithm>
#include <system_error>
#include <utility>

#include "tests/volume/sim/actions.hpp"

namespace quorate::volume::simulation {

void Application::announce(const std::string& status) {
  if (std::exchange(status_, status) != status) trace(host_ + ": " + status);
}

Result<void> Application::start(VolumeTree& tree, Shipper& shipper, ResponseGate gate,
                                std::function<std::chrono::milliseconds()> time_left) {
  announce("The command starts.");
  start_ = ++stage_.starts;
  if (stage_.plan.mixes_modes) {
    calls_.emplace(tree, shipper, SyncMode::commit, CallerHooks{.mode = [this] { return mode(); }});
  } else {
    calls_.emplace(tree, shipper, stage_.plan.sync);
  }
  gate_.emplace(gate).follow(calls_->mirrors());
  time_left_ = std::move(time_left);
  Process::current().spawn([this, epoch = shipper.state().epoch] { begin(epoch); });
  return {};
}

Result<std::optional<int>> Application::poll() {
  frozen_at_us_ = now_us() + time_left_().count() * kMs;
  return ended_threads_ == kThreads ? std::optional(0) : std::nullopt;
}

void Application::begin(std::uint64_t epoch) {
  const std::array<ModelFiles, kThreads> model = expect(read_model(calls_->tree()));
  proceed();
  Fingerprints found;
  std::ranges::transform(model, found.begin(), fingerprint);
  life_ = &stage_.history.begin_life(epoch, found);
  for (std::size_t thread = 0; thread < kThreads; ++thread)
    Process::current().spawn([this, thread, files = model.at(thread)] { work(thread, files); });
}

// The threads wake together, so that their calls overlap although they are mostly idle.
void Application::work(std::size_t thread, ModelFiles files) {
  constexpr std::int64_t kRoundUs = 250 * kMs;
  Worker worker(*this, thread, std::move(files));
  while (!is_terminated_) {
    sleep_us(kRoundUs - now_us() % kRoundUs + random().between(0, 3 * kMs));
    while (random().chance(500)) {
      if (stage_.plan.mixes_modes)
        modes_[mount_sim::running_thread()] = static_cast<SyncMode>(random().between(0, 2));
      std::ranges::find(all_actions(), pick(stage_.plan.actions), &Action::name)->perform(worker);
    }
  }
  ++ended_threads_;
}

SyncMode Application::mode() const {
  return stage_.plan.mixes_modes ? modes_.at(mount_sim::running_thread()) : stage_.plan.sync;
}

void Application::note_orderly_end() {
  if (ended_threads_ != kThreads) return;
  for (std::size_t thread = 0; thread < kThreads; ++thread) life_->acknowledge(thread);
}

void Application::proceed() {
  while (!may_run()) sleep_us(20 * kMs);
  if (start_ != stage_.starts) violate("two commands run at once");
}

void Application::acknowledge(std::size_t thread) {
  if (mode() == SyncMode::response) {
    // The relay may be slow, and is not frozen with the command.
    if (random().chance(200)) sleep_us(random().between(0, 500 * kMs));
    // Some threads expect others to share their commit, often in vain.
    gate_->expect_responses(thread + 1);
    const std::uint64_t ticket = gate_->take_ticket();
    while (!gate_->lets_pass(ticket, std::chrono::seconds(1))) sleep_us(20 * kMs);
    if (start_ != stage_.starts) violate("a former owner sends a response");
  }
  life_->acknowledge(thread);
  stage_.acknowledged_us = now_us();
  if (!stage_.at_acknowledgement || random().chance(500)) return;
  std::exchange(stage_.at_acknowledgement, {})();
  // A process that is killed or paused stops only when it waits.
  sleep_us(0);
}

void Application::see_error(int error) {
  if (is_killed_) proceed();
  violate("the application sees an error: " + std::generic_category().message(error));
}

}  // namespace quorate::volume::simulation
