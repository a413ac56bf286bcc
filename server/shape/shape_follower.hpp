// Turns the history after an offset into the messages of a shape. Runs on the connection's strand.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <string>

#include "server/changes/event_stream.hpp"
#include "server/shape/shape_messages.hpp"

namespace quorate {

class ShapeFollower {
 public:
  enum class Step : std::uint8_t {
    more,
    // The offset is between two transactions, and at the end of what this process knows.
    caught_up,
    // The changes do not lead from the client's rows to the table's.
    must_refetch,
  };

  // A node of this process has applied `known_index`, or will soon. With a subscription to the
  // shape's rows, it shares the recent blocks with other subscribers. The services, the request and
  // the subscription must outlive it.
  ShapeFollower(const Services& services, const HttpRequest& request, Shape shape,
                HistoryPlace offset, std::uint64_t known_index, Subscription* subscription,
                bool as_events);
  ShapeFollower(const ShapeFollower&) = delete;

  // Appends the messages of the next few blocks, without waiting for new ones. Errors: those of
  // read_history(); corrupt.
  boost::asio::awaitable<Result<Step>> read(std::string& out);
  // Whether the client may still read the table. Call it before sending what was read.
  boost::asio::awaitable<OrProblem<void>> check_rights() const;

  const Shape& shape() const { return shape_; }
  ShapeMessages& messages() { return messages_; }
  HistoryPlace offset() const { return next_; }

 private:
  boost::asio::awaitable<Result<Step>> read_stored(std::string& out);
  Result<Step> read_news(const News& news, std::string& out);
  Result<Step> write(const DecodedBlock& block, std::string& out);
  bool fits(const HistoryTable& table);

  const Services& services_;
  const HttpRequest& request_;
  Subscription* const subscription_;
  Shape shape_;
  ShapeMessages messages_;
  HistoryPlace next_;
  std::uint64_t known_index_;
  bool is_bound_ = false;
};

}  // namespace quorate
