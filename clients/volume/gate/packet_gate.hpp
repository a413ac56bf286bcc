// Holds the packets that containers send, until a ResponseGate lets them pass. It serves one
// ownership.
//
// Threads: one of its own. Any may call it, and only close() blocks.
#pragma once

#include <memory>

#include "base/util/checked_mutex.hpp"
#include "clients/volume/gate/gate_tables.hpp"
#include "clients/volume/gate/terminal_gate.hpp"

namespace quorate::volume {

class PacketGate {
 public:
  // Error: io_error, with a clause such as "the kernel ...".
  static Result<std::unique_ptr<PacketGate>> start(ResponseGate gate, const PortRoles& roles);
  PacketGate(ResponseGate gate, QueueDialect dialect, GateTables tables, PacketQueue queue);

  // Whoever keeps a copy must sever the own ports before closing it. See GateTables.
  int tables_descriptor() const { return tables_descriptor_; }
  Result<void> assign(const PortRoles& roles) EXCLUDES(mutex_);
  // See TerminalGate::Options.
  Result<std::unique_ptr<TerminalGate>> add_terminal_gate(pid_t process,
                                                          std::function<bool()> has_terminal) const;
  const PacketHolder& holder() const { return holder_; }
  // Drops its packets, severs the own ports, and gives up the tables. The shipper must be released.
  void close() EXCLUDES(mutex_);

 private:
  const ResponseGate gate_;
  const QueueDialect dialect_;
  const int tables_descriptor_;
  Mutex mutex_;
  std::optional<GateTables> tables_ GUARDED_BY(mutex_);
  Ports own_ GUARDED_BY(mutex_);
  PacketHolder holder_;
};

}  // namespace quorate::volume
