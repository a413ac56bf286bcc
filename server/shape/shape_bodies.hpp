// The responses of a shape that are sent in chunks. They count in the subscribers' memory, so a
// client that does not read is cut off. The services and the request must outlive them.
#pragma once

#include <chrono>
#include <memory>
#include <string>

#include "server/changes/current_rows.hpp"
#include "server/changes/event_stream.hpp"
#include "server/shape/shape_follower.hpp"

namespace quorate {

// How long a live request stays silent at most. Electric's client gives up after 45 s.
std::chrono::milliseconds shape_silence(const Services& services);

// The initial rows, as one array.
class InitialRowsBody final : public CountedBody {
 public:
  InitialRowsBody(const Services& services, const HttpRequest& request, Shape shape,
                  std::unique_ptr<CurrentRows> rows);

  // Appends the next rows. It may be called once before the response begins; see put_back().
  boost::asio::awaitable<Result<void>> read(std::string& out);
  bool is_done() const { return rows_->is_done(); }
  // Makes this the first chunk.
  void put_back(std::string text) { first_ = std::move(text); }

 private:
  boost::asio::awaitable<Progress> produce(std::string& out) override;

  const Shape shape_;
  const std::unique_ptr<CurrentRows> rows_;
  ShapeMessages messages_;
  bool has_begun_ = false;
  std::string first_;
};

// A large response that is ready.
class ReadyChangesBody final : public CountedBody {
 public:
  ReadyChangesBody(const Services& services, const HttpRequest& request, std::string text)
      : CountedBody(services, request, nullptr), text_(std::move(text)) {}

 private:
  boost::asio::awaitable<Progress> produce(std::string& out) override;

  std::string text_;
};

// Changes as Server-Sent Events. Electric's client takes them at each `up-to-date`, and knows no
// event for errors. So on any problem the stream just ends, and the next request gets the status.
class ShapeEventsBody final : public CountedBody {
 public:
  ShapeEventsBody(const Services& services, const HttpRequest& request,
                  std::unique_ptr<Subscription> subscription,
                  std::unique_ptr<ShapeFollower> follower);

 private:
  boost::asio::awaitable<Progress> produce(std::string& out) override;

  const std::unique_ptr<ShapeFollower> follower_;
  // The number of messages up to the last `up-to-date`, and when the next one is due.
  std::size_t confirmed_ = 0;
  Deadline confirm_at_ = {};
  bool must_wait_ = false;
};

}  // namespace quorate
