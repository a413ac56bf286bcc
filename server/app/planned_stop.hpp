// The first half of a stop, during which the process still serves every request.
#pragma once

#include <chrono>

#include "protocol/sql/query.hpp"

namespace quorate {

class ActiveTransactions;
class RunningCluster;
struct ServerProcess;

// Makes /readyz fail and tells the leader, serves for `delay` so that load balancers notice, lets
// the open transactions finish, and transfers leadership. Blocks, until the deadline at the latest.
void drain_process(ServerProcess& process, RunningCluster& running,
                   ActiveTransactions& transactions, std::chrono::milliseconds delay,
                   Deadline deadline);

}  // namespace quorate
