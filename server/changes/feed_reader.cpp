#include "server/changes/feed_reader.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "server/api/handler_tools.hpp"
#include "server/changes/change_hub.hpp"
#include "server/history/change_json.hpp"
#include "server/history/history_access.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::size_t kStoredPageBytes = 48UL * 1024;
// A subscriber takes recent blocks up to this size even if the memory is used up.
constexpr std::size_t kSmallNewsBytes = 1024;
constexpr std::chrono::milliseconds kReaderPause{50};
// A restore closes the node for a moment.
constexpr std::chrono::seconds kStoredPatience{5};

awaitable<void> pause_reader() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, kReaderPause);
  co_await timer.async_wait(boost::asio::use_awaitable);
}

// Whether every table of the feed that could be read still can.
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

std::string rows_event_members(const HistoryTable& table, const std::vector<Row>& rows,
                               std::uint64_t index, bool is_first, IntegerStyle integers) {
  std::string members = R"("type":"rows","table":)";
  append_json_string(members, table.name);
  append_json_integer(members += R"(,"index":)", index);
  members += is_first ? R"(,"first":true,"rows":[)" : R"(,"first":false,"rows":[)";
  for (const Row& row : rows) {
    const RowImage image = image_of(row);
    members += &row == rows.data() ? R"({"key":)" : R"(,{"key":)";
    append_row_key(members, table, image, integers);
    append_row_image(members += R"(,"row":)", table, image, integers);
    members += '}';
  }
  return members += ']';
}

}  // namespace

FeedReader::FeedReader(const Services& services, const HttpRequest& request, FeedStart start,
                       EventFormat format, Subscription* subscription)
    : services_(services),
      request_(request),
      subscription_(subscription),
      own_interest_(std::move(start.interest)),
      interest_(subscription == nullptr ? own_interest_ : subscription->interest()),
      start_index_(start.index),
      checked_index_(start.checked_index),
      known_index_(start.index),
      rows_(std::move(start.rows)),
      next_{.index = start.position.entry},
      writer_(interest_, request.context.rights, std::move(format), start.position) {}

awaitable<OrProblem<bool>> FeedReader::read(std::string& out) {
  if (std::exchange(must_yield_, false)) co_await boost::asio::post(boost::asio::use_awaitable);
  if (writer_.take_redefined()) {
    const Result<void> usable =
        co_await check_filtered_columns(services_, request_, interest_, writer_.position().index());
    // If that cannot be told now, the next row shows it.
    if (!usable && !is_retryable(usable.error().code))
      co_return problem_of(usable.error(), request_);
  }
  if (!rows_ && subscription_ != nullptr) {
    OrProblem<std::optional<bool>> recent = read_recent(out);
    if (!recent) co_return std::unexpected(std::move(recent.error()));
    if (*recent) co_return **recent;
  } else if (!rows_ && next_.index > start_index_ && next_.part == 0) {
    co_return false;
  }
  if (!services_.changes->sending().has_room()) {
    co_await pause_reader();
    co_return true;
  }
  if (rows_) co_return co_await read_rows(out);
  co_return co_await read_stored(out);
}

// Returns nullopt if the hub cannot help now.
OrProblem<std::optional<bool>> FeedReader::read_recent(std::string& out) {
  const News news = subscription_->look(next_);
  move_to(news.from);
  if (news.head && news.head->through > checked_index_) {
    if (auto usable = check_head(*news.head); !usable)
      return std::unexpected(std::move(usable.error()));
  }
  if (news.must_read) return std::nullopt;
  // The tail may be behind the index that the request began at.
  if (news.blocks.empty()) return has_caught_up() ? std::optional(false) : std::nullopt;
  writer_.set_settings({news.head, &news.head->settings});
  std::size_t bytes = 0;
  for (const auto& block : news.blocks) {
    bytes += block->stored().bytes.size();
    if (bytes > kSmallNewsBytes && !services_.changes->sending().has_room())
      return block == news.blocks.front() ? std::nullopt : std::optional(true);
    if (const Result<void> written = write(*block, out); !written)
      return problem_of(written.error(), request_);
  }
  move_to(news.next);
  must_yield_ = true;
  return true;
}

awaitable<OrProblem<bool>> FeedReader::read_stored(std::string& out) {
  SubscriberMemory& memory = services_.changes->sending();
  SubscriberMemory::Charge reading(memory);
  reading.set(kStoredPageBytes + HistoryBlockWriter::kBlockBytes);
  // The server checks the rights, just before it sends.
  ReadOptions options{.consistency = ReadConsistency::local,
                      .min_index = next_.index,
                      .deadline = deadline_after(kStoredPatience),
                      .context = {.id = request_.context.id}};
  const HistoryQuery query{.from = next_, .max_bytes = kStoredPageBytes};
  Result<HistoryPage> page = co_await read_history(services_, query, std::move(options));
  if (!page) {
    const Deadline now = std::chrono::steady_clock::now();
    failing_since_ = failing_since_.value_or(now);
    if (!is_retryable(page.error().code) || now - *failing_since_ >= kStoredPatience)
      co_return problem_of(page.error(), request_);
    co_await pause_reader();
    co_return true;
  }
  failing_since_.reset();
  if (auto usable = check_head(*page); !usable)
    co_return std::unexpected(std::move(usable.error()));
  const HistoryPlace end = HistoryPlace::after(std::max(page->through, next_.index));
  known_index_ = std::max(known_index_, page->through);
  writer_.set_settings(std::make_shared<const HistorySettings>(std::move(page->settings)));
  for (HistoryBlock& stored : page->blocks) {
    const Result<void> written = write(DecodedBlock(std::move(stored), memory, false), out);
    if (!written) co_return problem_of(written.error(), request_);
  }
  if (!page->has_more) move_to(end);
  co_return true;
}

awaitable<OrProblem<bool>> FeedReader::read_rows(std::string& out) {
  SubscriberMemory::Charge reading(services_.changes->sending());
  reading.set(ChunkLimits().bytes);
  const Result<std::vector<CurrentRows::Part>> parts = co_await rows_->next();
  if (!parts) co_return problem_of(parts.error(), request_);
  for (const CurrentRows::Part& part : *parts) {
    const bool is_first = std::exchange(tables_begun_, part.table + 1) == part.table;
    writer_.write_plain(rows_event_members(rows_->tables()[part.table], part.rows, rows_->index(),
                                           is_first, writer_.format().integers),
                        out);
  }
  if (rows_->is_done()) rows_.reset();
  co_return true;
}

// A feed of all tables continues when the history is switched on for others than before.
OrProblem<void> FeedReader::check_head(const HistoryPage& head) const {
  const std::uint64_t after = next_.index - 1;
  if (interest_.has_all_tables && head.settings.is_on() && head.oldest <= after) return {};
  return check_reach(head, interest_, after, request_);
}

Result<void> FeedReader::write(const DecodedBlock& block, std::string& out) {
  Result<void> written = writer_.write(block, out);
  if (written) move_to(block.next_place());
  return written;
}

void FeedReader::move_to(HistoryPlace place) {
  next_ = place;
  writer_.skip_to(place.index);
  known_index_ = std::max(known_index_, place.part == 0 ? place.index - 1 : place.index);
}

awaitable<OrProblem<void>> FeedReader::check_rights() {
  OrProblem<SharedValue<Rights>> rights = co_await current_rights(services_, request_);
  if (!rights) co_return std::unexpected(std::move(rights.error()));
  if (*rights == writer_.rights()) co_return OrProblem<void>();
  const Result<void> kept = check_kept_rights(interest_, writer_.rights(), *rights);
  if (!kept) co_return problem_of(kept.error(), request_);
  // A table that the client has gained joins the feed between two entries.
  if (next_.part == 0) writer_.set_rights(std::move(*rights));
  co_return OrProblem<void>();
}

}  // namespace quorate
