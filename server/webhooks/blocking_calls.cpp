#include "server/webhooks/blocking_calls.hpp"

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

namespace quorate {
namespace {

// The core keeps deadlines itself, unless a thread of it hangs.
constexpr std::chrono::seconds kOverdueTime{1};

template <typename T, typename Start>
Result<T> block_on(Deadline deadline, const std::stop_token& stop, Start start) {
  struct Awaited {
    std::mutex mutex;
    std::condition_variable_any arrived;
    std::optional<Result<T>> result;
  };
  const auto awaited = std::make_shared<Awaited>();
  start([awaited](Result<T> result) {
    const std::lock_guard lock(awaited->mutex);
    awaited->result = std::move(result);
    awaited->arrived.notify_all();
  });
  std::unique_lock lock(awaited->mutex);
  const auto has_result = [&awaited] { return awaited->result.has_value(); };
  if (awaited->arrived.wait_until(lock, stop, deadline + kOverdueTime, has_result))
    return std::move(*awaited->result);
  return fail(ErrorCode::shutting_down, "The result was not waited for.", Outcome::unknown);
}

}  // namespace

Result<HistoryPage> read_history_blocking(Database& database, const HistoryQuery& query,
                                          ReadOptions options, const std::stop_token& stop) {
  Result<QueryResponse> response = block_on<QueryResponse>(options.deadline, stop, [&](auto done) {
    database.query(to_query(query), std::move(options), std::move(done));
  });
  if (!response) return fail(response);
  return history_page_in(std::move(response->result));
}

Result<WriteReceipt> write_blocking(Database& database, Transaction transaction, Deadline deadline,
                                    const std::stop_token& stop) {
  return block_on<WriteReceipt>(deadline, stop, [&](auto done) {
    database.write(std::move(transaction), {.deadline = deadline}, std::move(done));
  });
}

void pause_unless_stopped(std::chrono::milliseconds time, const std::stop_token& stop) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, time, [] { return false; });
}

bool is_leading(const ClusterStatus& status) {
  return !status.leader.empty() && status.source == status.leader;
}

}  // namespace quorate
