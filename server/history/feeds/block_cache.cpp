#include "server/history/feeds/block_cache.hpp"

#include <future>

#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

// How long a read waits for its entry, and how long for a disk that may hang.
constexpr std::chrono::seconds kEntryWait{1};
constexpr std::chrono::seconds kLoadPatience{10};

}  // namespace

Result<BlockRun> BlockCache::read(HistoryPlace from, std::uint64_t through) {
  const HistoryPlace end = HistoryPlace::after(through);
  if (BlockRun run = find(from, end); run.end != from) return run;
  const std::lock_guard lock(loading_);
  if (BlockRun run = find(from, end); run.end != from) return run;
  std::promise<Result<HistoryPage>> promise;
  auto asked = promise.get_future();
  ask({.from = from, .max_bytes = kRunBytes}, through,
      [promise = std::move(promise)](Result<HistoryPage> got) mutable {
        promise.set_value(std::move(got));
      });
  if (asked.wait_for(kLoadPatience) != std::future_status::ready)
    return fail(ErrorCode::node_unavailable, "The history cannot be read in time. Retry.");
  Result<HistoryPage> page = asked.get();
  if (!page) return fail(page);
  keep(from, *page);
  return find(from, end);
}

void BlockCache::ask(const HistoryQuery& query, std::uint64_t min_index,
                     Database::Callback<HistoryPage> done) {
  database_.query(to_query(query),
                  {.consistency = ReadConsistency::local,
                   .min_index = min_index,
                   .deadline = deadline_after(kEntryWait)},
                  [done = std::move(done)](Result<QueryResponse> got) mutable {
                    done(got ? history_page_in(std::move(got->result)) : fail(got));
                  });
}

}  // namespace quorate
