// What the threads that send webhooks ask of the cluster. Each call blocks until it has its result,
// its time is up, or a stop is requested; the error is then shutting_down.
#pragma once

#include <chrono>
#include <stop_token>

#include "core/coordinator/database.hpp"
#include "core/history/history_query.hpp"

namespace quorate {

Result<HistoryPage> read_history_blocking(Database& database, const HistoryQuery& query,
                                          ReadOptions options, const std::stop_token& stop);

Result<WriteReceipt> write_blocking(Database& database, Transaction transaction, Deadline deadline,
                                    const std::stop_token& stop);

void pause_unless_stopped(std::chrono::milliseconds time, const std::stop_token& stop);

// Whether a node of this process is the leader, as far as it knows. Does not block.
bool is_leading(const ClusterStatus& status);

}  // namespace quorate
