#include "server/api/admin/base_installation.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "server/http/async_waiting.hpp"

namespace quorate {
namespace {

// For the other nodes, once the leader serves the content. One may lack the room for it.
constexpr std::chrono::seconds kFollowTime{5};
constexpr std::chrono::milliseconds kFollowPause{20};

// Returns the data nodes that run and have applied `index`, as the leader sees them. One that has
// not reported yet, as just after an election, counts as being at 0.
boost::asio::awaitable<std::set<std::string>> nodes_at(Cluster& cluster, std::uint64_t index) {
  const Result<ClusterStatus> status =
      co_await read_status(cluster, {.deadline = deadline_after(kFollowTime)});
  std::set<std::string> ids;
  if (!status) co_return ids;
  for (const NodeStatus& node : status->nodes) {
    const bool is_up = node.state == "running" || node.state == "starting";
    if (node.role != "witness" && is_up && node.applied_index >= index) ids.insert(node.id);
  }
  co_return ids;
}

// Each node reopens the database. The client's next request may need all of them.
boost::asio::awaitable<void> wait_for_nodes(Cluster& cluster, const std::set<std::string>& ids,
                                            std::uint64_t index) {
  const Deadline deadline = deadline_after(kFollowTime);
  while (std::chrono::steady_clock::now() < deadline) {
    const std::set<std::string> ready = co_await nodes_at(cluster, index);
    if (std::ranges::includes(ready, ids)) break;
    co_await async_sleep(kFollowPause);
  }
}

}  // namespace

boost::asio::awaitable<Result<std::uint64_t>> install_base(const ServedDatabase& served,
                                                           const HttpRequest& request,
                                                           PendingBase& base,
                                                           PendingBase::BeforeEnd before_end) {
  const std::set<std::string> running = co_await nodes_at(served.process.cluster, 0);
  Result<std::uint64_t> index = co_await base.send(served.access, std::move(before_end));
  if (!index) {
    if (index.error().outcome == Outcome::not_applied) {
      [[maybe_unused]] const Result<std::uint64_t> dropped =
          co_await drop_chunks(served.access, request);
    }
    co_return fail(index);
  }
  co_await wait_for_content(served.access, *index);
  co_await wait_for_nodes(served.process.cluster, running, *index);
  co_return index;
}

}  // namespace quorate
