#include "server/history/feeds/feed_reader.hpp"

#include <utility>

#include "server/history/change_json.hpp"
#include "server/history/position_stamp.hpp"

namespace quorate {

FeedReader::FeedReader(const FeedServices& feeds, const HttpRequest& request, FeedStart start,
                       EventFormat format, std::unique_ptr<Subscription> given)
    : CountedBody(feeds, request, std::move(given)),
      ChangeSink(format.integers),
      own_interest_(std::move(start.interest)),
      interest_(subscription() == nullptr ? own_interest_ : subscription()->interest()),
      format_(std::move(format)),
      rows_(std::move(start.rows)),
      position_(start.position),
      stamp_(std::move(start.stamp)),
      cursor_({.feeds = feeds,
               .interest = interest_,
               .sink = *this,
               .request = &request,
               .subscription = subscription(),
               .goal = start.index,
               .checked_index = start.checked_index},
              {.next = {.index = start.position.entry}, .position = start.position}) {}

boost::asio::awaitable<OrProblem<void>> FeedReader::read(Deadline wait_until) {
  if (rows_) {
    const auto append = [this](const auto& part, std::string& out) { append_rows(part, out); };
    const Result<void> read = co_await rows_->append_next(text(), append);
    if (!read) co_return problem_of(read.error(), request());
    if (rows_->is_done()) rows_.reset();
    co_return OrProblem<void>();
  }
  if (std::exchange(is_redefined_, false)) {
    const std::uint64_t index = cursor_.spot().position.index();
    const auto usable =
        co_await check_filtered_columns(feeds().access, request(), interest_, index);
    // If that cannot be told now, the next row shows it.
    if (!usable && !is_retryable(usable.error().code))
      co_return problem_of(usable.error(), request());
  }
  OrProblem<HistoryCursor::Step> step = co_await cursor_.read_for_client(wait_until);
  co_return step ? OrProblem<void>() : std::unexpected(std::move(step.error()));
}

boost::asio::awaitable<void> FeedReader::advance_position() {
  const FeedPosition reached = cursor_.spot().position;
  if (!stamp_.empty() && reached.index() != position_.index()) {
    Result<std::string> stamp =
        co_await read_stamped_mark(feeds().access, format_.mark, reached.index());
    if (!stamp) co_return;
    stamp_ = std::move(*stamp);
  }
  position_ = reached;
}

bool FeedReader::take_change(const DecidedEvent& transaction, const OutgoingText& change) {
  std::string& out = text().own;
  if (open_at_) {
    out += ',';
  } else {
    open_at_ = {sent_bytes(), out.size()};
    begin_event(transaction.type, out);
    transaction.append_members(out);
    out += R"(,"changes":[)";
  }
  text().append(change);
  count_text();
  return true;
}

void FeedReader::take_event(const DecidedEvent& event, FeedPosition position) {
  std::string& out = text().own;
  if (std::exchange(open_at_, std::nullopt)) {
    out += ']';
  } else {
    begin_event(event.type, out);
    event.append_members(out);
    is_redefined_ = true;
  }
  if (!stamp_.empty() && position.index() != position_.index())
    stamp_ = stamped_mark(format_.mark, event.block);
  position_ = position;
  const std::string id = to_string(position) + mark();
  out.append(R"(,"position":")").append(id).append("\"}");
  if (format_.is_stream) out.append("\nid: ").append(id).append("\n\n");
  ++events_;
}

void FeedReader::begin_event(std::string_view type, std::string& out) {
  if (format_.is_stream) out += "data: ";
  if (std::exchange(has_written_, true) && !format_.is_stream) out += ',';
  out.append(R"({"type":")").append(type).append("\",");
}

void FeedReader::append_rows(const CurrentRows::Part& part, std::string& out) {
  begin_event("rows", out);
  append_json_string(out += R"("table":)", part.table.name);
  append_json_integer(out += R"(,"index":)", rows_->index());
  out += part.is_first ? R"(,"first":true,"rows":[)" : R"(,"first":false,"rows":[)";
  for (const RowImage& image : part.rows) {
    out += &image == part.rows.data() ? R"({"key":)" : R"(,{"key":)";
    append_row_key(out, part.table, image, format_.integers);
    append_row_image(out += R"(,"row":)", part.table, image, format_.integers);
    out += '}';
  }
  out += format_.is_stream ? "]}\n\n" : "]}";
}

bool FeedReader::take_back_open_event() {
  if (!open_at_) return true;
  const auto [sent_before, size] = *open_at_;
  if (sent_before != sent_bytes()) return false;
  text().own.resize(size);
  std::erase_if(text().splices, [size](const auto& splice) { return splice.at > size; });
  open_at_.reset();
  return true;
}

}  // namespace quorate
