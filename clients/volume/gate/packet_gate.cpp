#include "clients/volume/gate/packet_gate.hpp"

#include <spdlog/spdlog.h>

#include <ranges>

#include "clients/volume/gate/gate_probe.hpp"

namespace quorate::volume {
namespace {

constexpr int kMaxQueueAttempts = 5;

Result<std::unique_ptr<PacketGate>> start_with_queue(const ResponseGate& gate, std::uint16_t number,
                                                     QueueDialect dialect, const PortRoles& roles) {
  Result<GateTables> tables = GateTables::reserve(number);
  if (!tables) return fail(tables);
  Result<PacketQueue> queue = PacketQueue::open(number);
  if (!queue) return fail(queue);
  if (auto assigned = tables->assign(roles); !assigned) return fail(assigned);
  if (auto added = tables->add_rules(dialect); !added) return fail(added);
  return std::make_unique<PacketGate>(gate, dialect, std::move(*tables), std::move(*queue));
}

}  // namespace

Result<std::unique_ptr<PacketGate>> PacketGate::start(ResponseGate gate, const PortRoles& roles) {
  const Result<QueueDialect> dialect = probe_packet_gate();
  if (!dialect) return fail(dialect);
  for (int attempt = 1;; ++attempt) {
    Result<std::unique_ptr<PacketGate>> started =
        start_with_queue(gate, choose_queue_number(), *dialect, roles);
    if (started) return started;
    if (attempt == kMaxQueueAttempts)
      return fail(ErrorCode::io_error, "the kernel refuses the rules that hold packets (" +
                                           started.error().message + ")");
  }
}

PacketGate::PacketGate(ResponseGate gate, QueueDialect dialect, GateTables tables,
                       PacketQueue queue)
    : gate_(gate),
      dialect_(dialect),
      tables_descriptor_(tables.descriptor()),
      tables_(std::move(tables)),
      holder_(std::move(queue), gate) {}

Result<std::unique_ptr<TerminalGate>> PacketGate::add_terminal_gate(
    pid_t process, std::function<bool()> has_terminal) const {
  return TerminalGate::start({.gate = gate_,
                              .dialect = dialect_,
                              .process = process,
                              .has_terminal = std::move(has_terminal)});
}

Result<void> PacketGate::assign(const PortRoles& roles) {
  const MutexLock lock(mutex_);
  const auto ports = roles.own | std::views::keys;
  own_ = {ports.begin(), ports.end()};
  return tables_ ? tables_->assign(roles) : Result<void>();
}

void PacketGate::close() {
  holder_.stop();
  const MutexLock lock(mutex_);
  // Otherwise, the tables last as long as this process, and drop all.
  if (auto severed = sever_ports(own_); !severed)
    return spdlog::error("Cannot cut the containers off. {}", severed.error().message);
  tables_.reset();
}

}  // namespace quorate::volume
