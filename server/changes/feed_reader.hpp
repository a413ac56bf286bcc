// Produces the events of one feed, step by step: its current rows, then changes from the hub or,
// while it is behind, from the stored history. Runs on the connection's strand.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "server/changes/event_stream.hpp"
#include "server/changes/event_writer.hpp"
#include "server/changes/feed_start.hpp"
#include "server/changes/subscription.hpp"

namespace quorate {

class FeedReader {
 public:
  // The services, the request and the subscription must outlive it. Without a subscription, it ends
  // at FeedStart::index or soon after.
  FeedReader(const Services& services, const HttpRequest& request, FeedStart start,
             EventFormat format, Subscription* subscription);
  FeedReader(const FeedReader&) = delete;
  FeedReader& operator=(const FeedReader&) = delete;

  // Appends what about one block of the history gives, which may be nothing. Lets other connections
  // run. Returns false if there is nothing more for now; the subscription is then woken for more.
  boost::asio::awaitable<OrProblem<bool>> read(std::string& out);

  // Fails if the client cannot log in any more, or has lost the right to read a table of the feed.
  // What was read before a successful check may be sent.
  boost::asio::awaitable<OrProblem<void>> check_rights();

  EventWriter& writer() { return writer_; }
  bool has_rows_left() const { return rows_ != nullptr; }
  // It has passed every write that was acknowledged before the request.
  bool has_caught_up() const { return writer_.position().done() >= start_index_; }
  // The last entry that it knows of.
  std::uint64_t known_index() const { return known_index_; }

 private:
  boost::asio::awaitable<OrProblem<bool>> read_rows(std::string& out);
  boost::asio::awaitable<OrProblem<bool>> read_stored(std::string& out);
  OrProblem<std::optional<bool>> read_recent(std::string& out);
  OrProblem<void> check_head(const HistoryPage& head) const;
  Result<void> write(const DecodedBlock& block, std::string& out);
  void move_to(HistoryPlace place);

  const Services& services_;
  const HttpRequest& request_;
  Subscription* const subscription_;
  // Empty if the subscription has it.
  const Interest own_interest_;
  const Interest& interest_;
  const std::uint64_t start_index_;
  const std::uint64_t checked_index_;
  std::uint64_t known_index_;
  std::unique_ptr<CurrentRows> rows_;
  // The number of tables whose rows have begun.
  std::size_t tables_begun_ = 0;
  // The next block is at this place or after it.
  HistoryPlace next_;
  EventWriter writer_;
  // The last step has not let other connections run.
  bool must_yield_ = false;
  // Since when the stored history cannot be read.
  std::optional<Deadline> failing_since_;
};

}  // namespace quorate
