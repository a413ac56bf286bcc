#include "server/http/response_writer.hpp"

#include "server/http/response_head.hpp"

namespace quorate {

namespace asio = boost::asio;

namespace {

constexpr std::size_t kKeptChunkBytes = 1024UL * 1024;
constexpr std::size_t kCopiedBodyBytes = 4UL * 1024;
// Every write makes at least one TLS record, which costs more than copying its 16 KiB.
constexpr std::size_t kCopiedTlsBodyBytes = 15UL * 1024;

// Tells the connection of the body while it is sent, if it is that of a subscriber.
class SubscriberScope {
 public:
  SubscriberScope(ClientConnection& connection, SubscriberBody* body) : connection_(connection) {
    connection_.set_subscriber(body);
  }
  ~SubscriberScope() { connection_.set_subscriber(nullptr); }
  SubscriberScope(const SubscriberScope&) = delete;
  SubscriberScope& operator=(const SubscriberScope&) = delete;

 private:
  ClientConnection& connection_;
};

}  // namespace

asio::awaitable<bool> ResponseWriter::send(const HttpResponse& response, bool keep_alive) {
  head_.clear();
  append_response_head(head_, response, request_.http_1_1, keep_alive);
  std::string_view body =
      request_.method == HttpMethod::head ? "" : std::string_view(response.body);
  // Writing one buffer is cheaper than writing two.
  if (body.size() <= (connection_.has_tls() ? kCopiedTlsBodyBytes : kCopiedBodyBytes)) {
    head_ += body;
    body = {};
  }
  sent_bytes_ = head_.size() + body.size();
  co_return co_await connection_.write({asio::buffer(head_), asio::buffer(body), {}},
                                       options_.timeouts.idle, reader_);
}

// nginx sends no more of a request once its response has begun, and is configured to say so.
bool ResponseWriter::must_hold_response() const {
  return reader_.is_uploading() && request_.headers.find("Quorate-Duplex") == "half";
}

// Collects the response until the upload has been read, or there is no room for more.
asio::awaitable<BodyStream::Progress> ResponseWriter::hold_response(BodyStream& body,
                                                                    std::string& held,
                                                                    MemoryShare& memory) {
  auto then = BodyStream::Progress::more;
  while (then == BodyStream::Progress::more && must_hold_response()) {
    std::string chunk;
    then = co_await body.next(chunk);
    held += chunk;
    if (held.size() > options_.limits.body_bytes || !memory.grow_to(held.capacity()))
      reader_.stop_upload();
  }
  co_return then;
}

asio::awaitable<ResponseEnd> ResponseWriter::send_stream(const HttpResponse& response,
                                                         bool keep_alive) {
  head_.clear();
  sent_bytes_ = 0;
  append_response_head(head_, response, request_.http_1_1, keep_alive);
  auto* const subscriber = dynamic_cast<SubscriberBody*>(response.stream.get());
  const SubscriberScope scope(connection_, subscriber);
  if (subscriber != nullptr) {
    request_.slot.reset();
    connection_.input().shrink_to_fit();
  }
  std::string chunk;
  std::string end;
  auto then = BodyStream::Progress::more;
  while (then == BodyStream::Progress::more) {
    chunk.clear();
    if (subscriber != nullptr || chunk.capacity() > kKeptChunkBytes) chunk.shrink_to_fit();
    connection_.enter(ClientConnection::Phase::working);
    MemoryShare held;
    if (must_hold_response()) {
      then = co_await hold_response(*response.stream, chunk, held);
    } else {
      then = co_await response.stream->next(chunk);
    }
    if (request_.http_1_1) {
      // An empty chunk would end the body.
      if (!chunk.empty()) head_ += chunk_size_line(chunk.size());
      end = chunk.empty() ? "" : "\r\n";
      if (then == BodyStream::Progress::end) end += last_chunk(response.stream->trailers());
    }
    const bool is_sent =
        co_await connection_.write({asio::buffer(head_), asio::buffer(chunk), asio::buffer(end)},
                                   options_.timeouts.stream_write, reader_);
    if (!is_sent) co_return ResponseEnd::failed;
    sent_bytes_ += head_.size() + chunk.size() + end.size();
    head_.clear();
  }
  co_return then == BodyStream::Progress::end ? ResponseEnd::whole : ResponseEnd::cut;
}

}  // namespace quorate
