// What a page and a stream of a feed share: its current rows and then its events, as JSON. It keeps
// no changes, so a transaction may be of any size. Runs on the connection's strand.
#pragma once

#include "server/history/feeds/feed_start.hpp"
#include "server/history/feeds/history_cursor.hpp"

namespace quorate {

class FeedReader : public CountedBody, private ChangeSink {
 public:
  // Without a subscription, it ends at FeedStart::index or soon after.
  FeedReader(const FeedServices& feeds, const HttpRequest& request, FeedStart start,
             EventFormat format, std::unique_ptr<Subscription> subscription);

  HistoryCursor& cursor() { return cursor_; }

 protected:
  // Appends a chunk of rows, or what HistoryCursor::read_for_client() gives.
  boost::asio::awaitable<OrProblem<void>> read(Deadline wait_until);
  // Removes an incomplete event from the end of the text. Returns false if a part of it was sent.
  bool take_back_open_event();
  bool is_full() const final { return events_ >= format_.limit; }

  // Moves position() to the cursor's. If its stamp cannot be read now, it stays where it is, which
  // is never before the last event.
  boost::asio::awaitable<void> advance_position();
  // What the client is told to continue from.
  const FeedPosition& position() const { return position_; }
  const std::string& mark() const { return stamp_.empty() ? format_.mark : stamp_; }
  bool has_events() const { return events_ != 0; }
  bool is_within_event() const { return open_at_.has_value(); }
  // Whether a position may be sent now.
  bool is_at_position() const { return !rows_ && !open_at_; }

 private:
  const OutgoingText& output() const final { return text(); }
  bool take_change(const DecidedEvent& transaction, const OutgoingText& change) final;
  void take_event(const DecidedEvent& event, FeedPosition position) final;
  void begin_event(std::string_view type, std::string& out);
  void append_rows(const CurrentRows::Part& part, std::string& out);

  // Empty if the subscription has it.
  const Interest own_interest_;
  const Interest& interest_;
  const EventFormat format_;
  std::unique_ptr<CurrentRows> rows_;
  FeedPosition position_;
  // See FeedStart::stamp.
  std::string stamp_;
  HistoryCursor cursor_;
  // Those with a position.
  std::size_t events_ = 0;
  bool has_written_ = false;
  // The columns that filters need may be gone.
  bool is_redefined_ = false;
  // While a transaction's event is incomplete: sent_bytes() and the size of the own text before it.
  std::optional<std::pair<std::size_t, std::size_t>> open_at_;
};

}  // namespace quorate
