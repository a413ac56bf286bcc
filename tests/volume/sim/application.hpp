// Stands for a host's command, its keeper and its relay. The command reads all files, and then
// changes them on several threads. Like a process of the simulation, it is never destroyed.
#pragma once

#include <map>

#include "base/util/stall_watch.hpp"
#include "clients/volume/host/hosted_application.hpp"
#include "clients/volume/kernel/volume_calls.hpp"
#include "tests/volume/sim/history.hpp"
#include "tests/volume/sim/plan.hpp"
#include "tests/volume/sim/system.hpp"

namespace quorate::volume::simulation {

// What the applications of all hosts share.
struct Stage {
  Plan plan;
  History history = {};
  std::uint64_t starts = 0;
  std::int64_t acknowledged_us = 0;
  // If set, it is called once, right after one of the next acknowledgements.
  std::function<void()> at_acknowledgement = {};
};

class Application final : public HostedApplication {
 public:
  Application(Stage& stage, std::string host) : stage_(stage), host_(std::move(host)) {}

  bool poll_stop_request() override {
    rounds_.beat();
    return is_stop_requested_;
  }
  void announce(const std::string& status) override;
  Result<void> start(VolumeTree& tree, Shipper& shipper, ResponseGate gate,
                     std::function<std::chrono::milliseconds()> time_left) override;
  Result<std::optional<int>> poll() override;
  void terminate() override { is_terminated_ = true; }
  void kill() override { is_killed_ = true; }
  bool is_gone() override { return true; }
  Result<void> write_back() override { return {}; }
  bool has_responses() override { return false; }
  void close() override {}

  StallWatch& rounds() { return rounds_; }
  void request_stop() { is_stop_requested_ = is_terminated_ = true; }
  bool is_terminated() const { return is_terminated_; }
  bool is_running() const { return life_ != nullptr && may_run(); }
  // Nothing may be lost after that.
  void note_orderly_end();

  // The rest is for its threads. Those that block do so while it is frozen, and for ever once it is
  // killed.
  VolumeCalls& calls() { return *calls_; }
  Life& life() { return *life_; }
  void proceed();
  // Of the calling thread's present action.
  SyncMode mode() const;
  // Follows a call that waits. With `--sync response`, it sends a response.
  void acknowledge(std::size_t thread);

  template <typename Value>
  Value expect(OrErrno<Value> outcome) {
    if (!outcome) see_error(outcome.error());
    return std::move(outcome).value();
  }

 private:
  bool may_run() const { return !is_killed_ && now_us() < frozen_at_us_; }
  void begin(std::uint64_t epoch);
  void work(std::size_t thread, ModelFiles files);
  void see_error(int error);

  Stage& stage_;
  const std::string host_;
  std::string status_;
  StallWatch rounds_;
  std::optional<VolumeCalls> calls_;
  std::optional<ResponseGate> gate_;
  std::map<const void*, SyncMode> modes_;
  std::function<std::chrono::milliseconds()> time_left_;
  // Its number among Stage::starts.
  std::uint64_t start_ = 0;
  Life* life_ = nullptr;
  std::int64_t frozen_at_us_ = 0;
  std::size_t ended_threads_ = 0;
  bool is_stop_requested_ = false;
  bool is_terminated_ = false;
  bool is_killed_ = false;
};

}  // namespace quorate::volume::simulation
