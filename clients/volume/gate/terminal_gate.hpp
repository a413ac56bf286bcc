// Holds what a container receives while a terminal in it may be a client, as in
// `docker compose exec app curl localhost`. That may come from a service whose calls do not wait.
//
// Each SYN that the container sends is queued, so the gate learns of a terminal before that can
// connect. Its rules are in the container's own network, and stay there if the host dies.
//
// Threads: one of its own. Any may call it.
#pragma once

#include <memory>

#include "clients/volume/gate/holding_rules.hpp"
#include "clients/volume/gate/packet_holder.hpp"

namespace quorate::volume {

class TerminalGate {
 public:
  struct Options {
    ResponseGate gate;
    QueueDialect dialect = QueueDialect::nftables;
    // Any process of the container.
    pid_t process = 0;
    std::function<bool()> has_terminal;
  };

  // Error: io_error, also if the process is gone.
  static Result<std::unique_ptr<TerminalGate>> start(const Options& options);
  TerminalGate(const Options& options, NetlinkSocket kernel, std::uint16_t number,
               PacketQueue queue);
  // Removes its rules, since another container may share the network. See PacketHolder.
  ~TerminalGate();
  TerminalGate(const TerminalGate&) = delete;
  TerminalGate& operator=(const TerminalGate&) = delete;
  TerminalGate(TerminalGate&&) = delete;
  TerminalGate& operator=(TerminalGate&&) = delete;

  void wake() const { holder_.wake(); }

 private:
  bool follow_terminals(const std::function<bool()>& has_terminal);

  NetlinkSocket kernel_;
  const std::uint16_t number_;
  // A terminal may have connected before the rules were there.
  bool holds_input_ = true;
  PacketHolder holder_;
};

}  // namespace quorate::volume
