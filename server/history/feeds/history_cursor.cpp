#include "server/history/feeds/history_cursor.hpp"

#include "server/api/handler_tools.hpp"
#include "server/api/history_access.hpp"
#include "server/history/feeds/change_hub.hpp"
#include "server/history/feeds/feed_start.hpp"
#include "server/http/async_waiting.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;
using CursorStep = HistoryCursor::Step;

// A subscriber takes recent blocks up to this size even if the memory is used up.
constexpr std::size_t kSmallNewsBytes = 1024;
constexpr std::chrono::milliseconds kCursorPause{100};
// A restore closes the node for a moment.
constexpr std::chrono::seconds kStoredPatience{5};

// Whether every table that could be read still can.
Result<void> check_kept_rights(const Interest& interest, const SharedValue<Rights>& before,
                               const SharedValue<Rights>& now) {
  if (!now) return {};
  for (const std::string& table : interest.tables) {
    if (const Result<void> may = check_may_read(now, table); !may) return may;
  }
  if (!interest.has_all_tables) return {};
  const Rights former = before ? *before : Rights{.others = Access::write};
  bool has_lost = former.others >= Access::read && now->others < Access::read;
  for (const TableAccess* const named : {&former.tables, &now->tables}) {
    for (const auto& [table, access] : *named)
      has_lost = has_lost || (former.on(table) >= Access::read && now->on(table) < Access::read);
  }
  if (!has_lost) return {};
  return fail(ErrorCode::not_permitted, "You may no longer read all tables of this feed.");
}

}  // namespace

HistoryCursor::HistoryCursor(Options options, Spot start)
    : options_(options),
      hub_(options.feeds.hub),
      spot_(std::move(start)),
      rights_index_(options.goal),
      known_index_(options.goal) {
  if (options.request != nullptr) rights_ = options.request->context.rights;
}

awaitable<OrProblem<CursorStep>> HistoryCursor::read_for_client(Deadline wait_until) {
  const HttpRequest& request = *options_.request;
  const bool needs_hub = options_.subscription != nullptr || options_.feeds.process.stopping;
  Result<void> usable = needs_hub ? hub_.check_health() : Result<void>();
  if (has_client_left(request)) usable = fail(ErrorCode::deadline_exceeded, "The client has left.");
  if (!usable) co_return problem_of(usable.error(), request);
  if (must_wait_ && !has_checked_rights_) {
    // A withdrawn permission need not wait for the next change.
    OrProblem<void> permitted = co_await check_rights();
    if (!permitted) co_return std::unexpected(std::move(permitted.error()));
  }
  has_checked_rights_ = false;
  const Result<Step> step = co_await read(wait_until);
  if (!step) co_return problem_of(step.error(), request);
  if (!reach_ && !options_.needs_continuity) co_return std::unexpected(std::move(reach_.error()));
  co_return *step;
}

awaitable<Result<CursorStep>> HistoryCursor::read(Deadline wait_until) {
  if (must_wait_) co_await options_.subscription->wait(wait_until);
  if (std::exchange(must_pause_, false)) co_await async_sleep(kCursorPause);
  if (std::exchange(must_yield_, false)) co_await boost::asio::post(boost::asio::use_awaitable);
  Result<Step> step = co_await try_read();
  head_.reset();
  must_wait_ = step == Step::caught_up && options_.subscription != nullptr;
  const Deadline now = std::chrono::steady_clock::now();
  failing_since_ = step ? std::nullopt : std::optional(failing_since_.value_or(now));
  if (step || !is_retryable(step.error().code) || options_.feeds.process.stopping ||
      now - *failing_since_ >= kStoredPatience)
    co_return step;
  must_pause_ = true;
  co_return Step::more;
}

News HistoryCursor::look() {
  News stored{.run = {.begin = spot_.next, .end = spot_.next}, .must_read = true};
  if (options_.subscription == nullptr) return stored;
  News news = options_.subscription->look(spot_.next);
  const auto& blocks = news.run.blocks;
  if (spot_.record != 0 && (blocks.empty() || blocks.front()->stored().place != spot_.next))
    return stored;
  move_to(news.run.begin);
  // The tail may be behind the index that the request began at.
  news.must_read = news.must_read || (blocks.empty() && news.run.end.index <= options_.goal);
  return news;
}

awaitable<Result<CursorStep>> HistoryCursor::try_read() {
  News news = look();
  head_ = std::move(news.head);
  const bool has_blocks = !news.run.blocks.empty();
  // The cache also has what others have loaded, even before the tail has read a head.
  const bool needs_head =
      news.must_read || options_.request == nullptr ||
      (head_ ? has_blocks && news.through < rights_index_ : spot_.next < news.run.end);
  if (needs_head) {
    const bool is_behind = news.must_read && options_.subscription != nullptr;
    ReadOptions read{.consistency = ReadConsistency::local,
                     .min_index = std::max(rights_index_,
                                           is_behind ? spot_.next.index : seen_index(news.run.end)),
                     .deadline = deadline_after(kStoredPatience)};
    const HistoryQuery query{.wants_notes = options_.request == nullptr};
    Result<HistoryPage> head = co_await read_history(options_.feeds.access, query, std::move(read));
    if (!head) co_return fail(head);
    head_ = std::make_shared<const HistoryPage>(std::move(*head));
    known_index_ = std::max(known_index_, head_->through);
  }
  const bool is_unchecked = needs_head || (head_ && head_->through > options_.checked_index);
  if (is_unchecked && !accepts(*head_)) co_return Step::stopped;
  // The size of a page is unknown until it is loaded, so it may turn out to need a higher lane.
  if (news.must_read)
    co_return co_await read_blocks(head_->through, std::max(cost_, WorkLanes::kMedium));
  if (!has_blocks) {
    move_to(news.run.end);
    co_return Step::caught_up;
  }
  const std::size_t cost = news.run.bytes * options_.interest.cost_per_byte;
  must_yield_ = cost <= WorkLanes::kTrivial;
  if (must_yield_) co_return walk(news.run, cost);
  // It must not keep the blocks in memory while it waits for its lane.
  news.run.blocks.clear();
  co_return co_await read_blocks(seen_index(news.run.end), cost);
}

// A feed of all tables continues when the history is switched on for others than before.
bool HistoryCursor::accepts(const HistoryPage& head) {
  if (options_.accepts) return options_.accepts(head);
  const std::uint64_t after = spot_.next.index - 1;
  if (options_.interest.has_all_tables && head.settings.is_on() && head.oldest <= after)
    return true;
  reach_ = check_reach(head, options_.interest, after, *options_.request);
  return reach_.has_value();
}

awaitable<Result<CursorStep>> HistoryCursor::read_blocks(std::uint64_t through, std::size_t cost) {
  Result<Step> step = Step::more;
  const auto work = [&] {
    const auto& [key, bytes] = refused_;
    must_pause_ = must_wait_for_room() || (bytes != 0 && !hub_.large_texts().admits(key, bytes));
    if (must_pause_) return;
    const Result<BlockRun> run = hub_.blocks().read(spot_.next, through);
    step = run ? walk(*run, WorkLanes::ceiling_of(cost)) : fail(run);
  };
  const Deadline limit = deadline_after(options_.feeds.access.limits.default_timeout);
  bool has_run = true;
  if (spot_.next.index <= through) has_run = co_await hub_.lanes().run(cost, work, limit);
  if (!has_run) {
    // It has waited long enough, so read() must not try again.
    failing_since_ = deadline_after(-kStoredPatience);
    co_return fail(ErrorCode::overloaded,
                   "Other slow filters are running. Retry, or use fewer or simpler patterns.");
  }
  const bool is_at_end = options_.subscription == nullptr && spot_.next.index > through;
  co_return step == Step::more&& is_at_end ? Step::caught_up : step;
}

// A shape's response can end only between blocks, so that is where a client waits for room.
bool HistoryCursor::must_wait_for_room() {
  return options_.request != nullptr && spot_.record == 0 && !hub_.sending().has_room();
}

Result<CursorStep> HistoryCursor::walk(const BlockRun& run, std::size_t lane_cost) {
  cost_ = run.bytes * options_.interest.cost_per_byte;
  if (cost_ > lane_cost) return Step::more;
  refused_ = {};
  known_index_ = std::max(known_index_, seen_index(run.end));
  for (const auto& block : run.blocks) {
    const HistoryBlock& stored = block->stored();
    must_pause_ = run.bytes > kSmallNewsBytes && must_wait_for_room();
    if (must_pause_) return Step::more;
    move_to(stored.place);
    if (Result<Step> step = walk_block(*block); step != Step::caught_up) return step;
    spot_.record = spot_.begin = 0;
    spot_.passed_bytes += stored.bytes.size();
    if (stored.is_last) spot_.passed_index = stored.place.index;
    move_to(block->next_place());
    const bool has_enough = options_.sink.is_full() || !options_.sink.output().splices.empty();
    if (has_enough && block != run.blocks.back()) return Step::more;
  }
  cost_ = 0;
  move_to(run.end);
  return Step::more;
}

void HistoryCursor::move_to(HistoryPlace place) {
  spot_.next = std::max(spot_.next, place);
  known_index_ = std::max(known_index_, seen_index(place));
  if (!options_.sink.is_full()) spot_.position = std::max(spot_.position, {.entry = place.index});
}

awaitable<OrProblem<void>> HistoryCursor::check_rights() {
  const HttpRequest& request = *options_.request;
  has_checked_rights_ = true;
  OrProblem<SharedValue<Rights>> rights =
      co_await current_rights(options_.feeds.process.authenticator, request);
  if (!rights) co_return std::unexpected(std::move(rights.error()));
  if (*rights == rights_) co_return OrProblem<void>();
  const Result<void> kept = check_kept_rights(options_.interest, rights_, *rights);
  if (!kept) co_return problem_of(kept.error(), request);
  // A table that the client has gained joins between two entries.
  if (!is_between_entries()) co_return OrProblem<void>();
  rights_ = std::move(*rights);
  const DatabaseAccess& access = options_.feeds.access;
  rights_index_ = std::max(rights_index_, access.database.applied_index());
  // Permissions are entries of the cluster, which the database may lag behind.
  rights_index_ = std::max(rights_index_, access.cluster.known_status().commit_index);
  co_return OrProblem<void>();
}

}  // namespace quorate
