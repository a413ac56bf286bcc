// A live query as Server-Sent Events. A client that reads slowly skips results, but gets the last.
#pragma once

#include <memory>
#include <optional>

#include "server/changes/event_stream.hpp"
#include "server/changes/live_queries.hpp"

namespace quorate {

class LiveStream : public CountedBody {
 public:
  LiveStream(const Services& services, const HttpRequest& request,
             std::unique_ptr<Subscription> subscription);
  ~LiveStream() override;
  LiveStream(const LiveStream&) = delete;
  LiveStream& operator=(const LiveStream&) = delete;

  // Subscribes to the query instead of any other, and sees to it that it has a result as of this
  // index or later. Errors: those of Database::query() and LiveQueries::offer().
  boost::asio::awaitable<Result<void>> join(LiveDefinition definition, std::uint64_t index);

 private:
  boost::asio::awaitable<Progress> produce(std::string& out) override;
  boost::asio::awaitable<OrProblem<LiveQueries::State>> look();
  void append_slice(std::string& out);

  std::shared_ptr<LiveQueries::Shared> query_;
  bool has_begun_ = false;
  bool must_wait_ = false;
  // Of the last result that the client has, or is being sent.
  std::optional<Digest> digest_;
  // Null between results.
  std::shared_ptr<const LiveResult> sending_;
  std::size_t sent_bytes_ = 0;
  Deadline progress_at_;
};

}  // namespace quorate
