// Holds the packets of an owner's containers, and tells whose calls need not wait therefore.
// Decision 0048 has the rules.
//
// Threads: two of its own. Any may call it, and only claim_bypass() waits for Docker. It lives as
// long as the process.
#pragma once

#include "clients/volume/compose/gate_verdict.hpp"
#include "clients/volume/gate/packet_gate.hpp"
#include "clients/volume/host/held_output.hpp"

namespace quorate::volume {

class ContainerGate final : public HeldOutput {
 public:
  // Both references outlive it. Until start() has succeeded, all calls wait.
  ContainerGate(ContainerWatch& watch, const ContainerFence& fence, std::filesystem::path top)
      : watch_(watch), fence_(fence), taker_(watch, std::move(top)) {}

  // No container of the volume may run. Returns the descriptor that the fence must keep, or -1 if
  // this kernel cannot hold packets.
  int open(const ResponseGate& gate) EXCLUDES(mutex_);
  // Once the fence runs.
  void start();
  // Error: io_error, if its rules no longer fit the containers.
  Result<void> check() const EXCLUDES(mutex_);
  void close();
  // Says of each whether its calls wait, and why.
  void describe(std::vector<ProjectReport>& projects) const EXCLUDES(mutex_);

  SyncMode mode_of(pid_t thread) const override EXCLUDES(mutex_);
  std::shared_ptr<void> claim_bypass(pid_t thread) override EXCLUDES(mutex_);
  void prepare_socket(const std::filesystem::path& directory) override EXCLUDES(mutex_);
  void note_commit() const override EXCLUDES(terminals_mutex_);
  bool has_responses() const override { return is_open_ && packets_->holder().has_packets(); }

 private:
  std::shared_ptr<const GateVerdict> verdict() const EXCLUDES(mutex_);
  void follow_links();
  void follow_containers() EXCLUDES(mutex_);
  void gate_terminals(OutputCensus& census) EXCLUDES(terminals_mutex_);
  void publish(OutputCensus census) REQUIRES(mutex_);
  void kill_unsealed_bypassers(const GateVerdict& next) REQUIRES(mutex_);

  ContainerWatch& watch_;
  const ContainerFence& fence_;
  CensusTaker taker_;
  // Other threads may use these two once the flag is set.
  std::unique_ptr<PacketGate> packets_;
  std::optional<NetlinkSocket> link_events_;
  std::atomic<bool> is_open_ = false;
  std::atomic<bool> have_links_changed_ = true;
  mutable Mutex mutex_;
  // Why it is not open.
  std::string lack_ GUARDED_BY(mutex_);
  std::shared_ptr<const GateVerdict> verdict_ GUARDED_BY(mutex_) = std::make_shared<GateVerdict>();
  std::set<std::filesystem::path> sockets_ GUARDED_BY(mutex_);
  // By their containers. Each claim is the run in which a WAL bypasses FUSE.
  std::map<std::string, std::weak_ptr<std::shared_ptr<ContainerTerminals>>> bypassers_
      GUARDED_BY(mutex_);
  Result<void> health_ GUARDED_BY(mutex_);
  mutable Mutex terminals_mutex_;
  // Only the thread of the census adds or removes one.
  std::map<std::shared_ptr<ContainerTerminals>, std::unique_ptr<TerminalGate>> terminal_gates_
      GUARDED_BY(terminals_mutex_);
  std::jthread link_thread_;
  std::jthread census_thread_;
};

}  // namespace quorate::volume
