#include "server/changes/table_wait.hpp"

#include <algorithm>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/changes/change_hub.hpp"
#include "server/changes/subscription.hpp"

namespace quorate {
namespace {

bool block_concerns(const DecodedBlock& block, const Interest& interest) {
  using Kind = DecodedBlock::Kind;
  const HistoryTable* table = nullptr;
  Result<BoundFilters> filters;
  RowImages images;
  return std::ranges::any_of(block.records(), [&](const DecodedBlock::Record& record) {
    if (record.kind == Kind::definition) return interest.has_table(record.first);
    if (record.kind != Kind::row) return record.kind != Kind::begin && record.kind != Kind::commit;
    if (!interest.has_table(record.table->name)) return false;
    if (std::exchange(table, record.table) != record.table) filters = interest.matcher.bind(*table);
    images.decode(record);
    return !filters || filters->matches(images.before) || filters->matches(images.after);
  });
}

}  // namespace

boost::asio::awaitable<Result<bool>> wait_for_change(const Services& services,
                                                     const HttpRequest& request, WatchedRows rows,
                                                     std::uint64_t after, Deadline deadline) {
  Interest interest{.tables = {rows.table}, .matcher = RowMatcher(rows.filters)};
  const auto opened = co_await Subscription::open(services, request, std::move(interest), after);
  if (!opened) co_return fail(opened);
  Subscription& subscription = **opened;
  const auto concerns = [&subscription](const auto& block) {
    return block_concerns(*block, subscription.interest());
  };
  HistoryPlace from = HistoryPlace::after(after);
  while (std::chrono::steady_clock::now() < deadline && !has_client_left(request)) {
    News news = subscription.look(from);
    const bool has_new_settings = news.head && news.head->through > after;
    if (news.must_read || has_new_settings || std::ranges::any_of(news.blocks, concerns))
      co_return true;
    from = news.next;
    if (const Result<void> healthy = services.changes->check_health(); !healthy)
      co_return fail(healthy);
    if (std::exchange(news.blocks, {}).empty()) {
      co_await subscription.wait(std::min(deadline, deadline_after(kPollLookEvery)));
    } else {
      co_await boost::asio::post(boost::asio::use_awaitable);
    }
  }
  co_return false;
}

}  // namespace quorate
