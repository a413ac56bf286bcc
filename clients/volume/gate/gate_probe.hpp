// Proves that this kernel can hold packets. It builds a gate in a network of its own, and sends
// packets through it.
//
// Threads: any. It blocks for a few seconds at most.
#pragma once

#include "clients/volume/gate/gate_tables.hpp"

namespace quorate::volume {

// Returns the dialect that works. Error: io_error, which says what does not.
Result<QueueDialect> probe_packet_gate();

}  // namespace quorate::volume
