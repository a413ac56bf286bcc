// The messages of a shape after an offset, as the body of a response. Runs on the connection's
// strand.
#pragma once

#include "server/history/feeds/event_stream.hpp"
#include "server/history/feeds/feed_services.hpp"
#include "server/history/feeds/history_cursor.hpp"
#include "server/history/shapes/shape_messages.hpp"
#include "server/rows/row_options.hpp"

namespace quorate {

struct ShapeCall {
  const FeedServices& feeds;
  const HttpRequest& http;
  const ShapeRequest& request;
  // Its min_index is that at which the shape was defined.
  RowOptions options;
};

class ShapeFollower final : public CountedBody, private ChangeSink {
 public:
  // Step::stopped means that the changes do not lead from the client's rows to the table's.
  using Step = HistoryCursor::Step;

  // The subscription, to the shape's rows, may be null.
  ShapeFollower(const ShapeCall& call, Shape shape, std::unique_ptr<Subscription> subscription);

  // Writes a whole array of messages. With a subscription, it waits for a first one.
  boost::asio::awaitable<OrProblem<Step>> poll();
  // Reads what the history has, and writes nothing.
  boost::asio::awaitable<OrProblem<Step>> look_ahead(Deadline deadline);

  const Shape& shape() const { return shape_; }
  HistoryPlace offset() const { return cursor_.spot().next; }

 private:
  boost::asio::awaitable<OrProblem<Step>> read(Deadline wait_until);
  boost::asio::awaitable<Progress> produce() override;

  const OutgoingText& output() const override { return text(); }
  bool is_full() const override { return !fits_; }
  bool consider(const HistoryTable& table, RowImages& images) override;
  std::string format() const override { return messages_.format(); }
  void render(const DecodedBlock& block, std::size_t number, const RowImages& images,
              std::string& out) override;
  bool take_change(const DecidedEvent& transaction, const OutgoingText& change) override;

  Shape shape_;
  const Interest interest_;
  ShapeMessages messages_;
  HistoryCursor cursor_;
  bool is_looking_ahead_ = false;
  // Whether the history's rows have the shape's columns, and the condition is bound to them.
  bool fits_ = true;
  bool is_bound_ = false;
  // Of a stream: the number of messages up to the last `up-to-date`, and when the next one is due.
  std::size_t confirmed_ = 0;
  Deadline confirm_at_ = {};
  // The offset that the stream has begun at, and when it ends because it has left that.
  const HistoryPlace first_offset_ = offset();
  std::optional<Deadline> end_at_;
};

}  // namespace quorate
