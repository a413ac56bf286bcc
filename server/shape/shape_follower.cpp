#include "server/shape/shape_follower.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/api/services.hpp"
#include "server/changes/change_hub.hpp"
#include "server/history/history_access.hpp"

namespace quorate {
namespace {

constexpr std::size_t kShapePageBytes = 48UL * 1024;
// While the subscribers' memory is used up.
constexpr std::chrono::milliseconds kShapeMemoryPause{50};

}  // namespace

ShapeFollower::ShapeFollower(const Services& services, const HttpRequest& request, Shape shape,
                             HistoryPlace offset, std::uint64_t known_index,
                             Subscription* subscription, bool as_events)
    : services_(services),
      request_(request),
      subscription_(subscription),
      shape_(std::move(shape)),
      messages_(shape_, as_events),
      next_(offset),
      known_index_(known_index) {}

boost::asio::awaitable<Result<ShapeFollower::Step>> ShapeFollower::read(std::string& out) {
  if (!services_.changes->sending().has_room()) {
    boost::asio::steady_timer pause(co_await boost::asio::this_coro::executor, kShapeMemoryPause);
    co_await pause.async_wait(boost::asio::use_awaitable);
    co_return Step::more;
  }
  if (subscription_ == nullptr) co_return co_await read_stored(out);
  const News news = subscription_->look(next_);
  // Only the settings count here: what has expired since the hub read it was not skipped.
  if (news.head && news.head->through >= next_.index) {
    const std::optional<std::uint64_t> since = news.head->settings.since(shape_.table.name);
    if (!since || *since >= next_.index) co_return Step::must_refetch;
  }
  next_ = std::max(next_, news.from);
  // The hub may be behind what the request has seen.
  if (news.must_read || (news.blocks.empty() && next_.index <= known_index_))
    co_return co_await read_stored(out);
  const Result<Step> step = read_news(news, out);
  if (step == Step::more) co_await boost::asio::post(boost::asio::use_awaitable);
  co_return step;
}

Result<ShapeFollower::Step> ShapeFollower::read_news(const News& news, std::string& out) {
  if (news.blocks.empty()) return next_.part == 0 ? Step::caught_up : Step::more;
  for (const auto& block : news.blocks) {
    if (Result<Step> step = write(*block, out); step != Step::more) return step;
  }
  next_ = std::max(next_, news.next);
  return Step::more;
}

boost::asio::awaitable<Result<ShapeFollower::Step>> ShapeFollower::read_stored(std::string& out) {
  SubscriberMemory& memory = services_.changes->sending();
  SubscriberMemory::Charge reading(memory);
  reading.set(kShapePageBytes + HistoryBlockWriter::kBlockBytes);
  const ReadOptions options{.consistency = ReadConsistency::local,
                            .min_index = std::max(known_index_, seen_index(next_)),
                            .deadline = deadline_after(services_.limits.default_timeout),
                            .context = {.id = request_.context.id}};
  const HistoryQuery query{.from = next_, .max_bytes = kShapePageBytes};
  Result<HistoryPage> page = co_await read_history(services_, query, options);
  if (!page) co_return fail(page);
  if (find_gap(*page, shape_.table.name, next_.index - 1)) co_return Step::must_refetch;
  for (HistoryBlock& block : page->blocks) {
    const Result<Step> step = write(DecodedBlock(std::move(block), memory, false), out);
    if (step != Step::more) co_return step;
  }
  if (page->has_more) co_return Step::more;
  next_ = HistoryPlace::after(page->through);
  co_return Step::caught_up;
}

Result<ShapeFollower::Step> ShapeFollower::write(const DecodedBlock& block, std::string& out) {
  using Kind = DecodedBlock::Kind;
  const std::uint64_t index = block.stored().place.index;
  const HistoryTable* checked = nullptr;
  RowImages images;
  for (const DecodedBlock::Record& record : block.records()) {
    if (record.kind == Kind::malformed) {
      return fail(ErrorCode::corrupt,
                  "The history of this node is malformed at index " + std::to_string(index) + ".");
    }
    const bool is_redefined =
        record.kind == Kind::definition && equal_ignoring_case(record.first, shape_.table.name);
    if (is_redefined || record.kind == Kind::restore) return Step::must_refetch;
    if (record.kind != Kind::row || !equal_ignoring_case(record.table->name, shape_.table.name))
      continue;
    if (std::exchange(checked, record.table) != record.table && !fits(*checked))
      return Step::must_refetch;
    images.decode(record);
    messages_.change(out, images.before, images.after, index);
  }
  next_ = block.next_place();
  return Step::more;
}

// The history may have one more column: a row id that SQL has no name for.
bool ShapeFollower::fits(const HistoryTable& table) {
  const std::vector<HistoryColumn>& columns = shape_.table.columns;
  const auto first_other =
      std::ranges::mismatch(columns, table.columns, {}, &HistoryColumn::name, &HistoryColumn::name);
  if (first_other.in1 != columns.end()) return false;
  is_bound_ = is_bound_ || shape_.where.bind(table);
  return is_bound_;
}

boost::asio::awaitable<OrProblem<void>> ShapeFollower::check_rights() const {
  OrProblem<SharedValue<Rights>> rights = co_await current_rights(services_, request_);
  if (!rights) co_return std::unexpected(std::move(rights.error()));
  const Result<void> may = check_may_read(*rights, shape_.table.name);
  if (!may) co_return problem_of(may.error(), request_);
  co_return OrProblem<void>();
}

}  // namespace quorate
