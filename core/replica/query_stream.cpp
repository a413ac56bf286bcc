#include "core/replica/query_stream.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/guaranteed_callback.hpp"

namespace quorate {
namespace {

// If rows come slowly, a chunk is sent after this time even if it is not full.
constexpr std::int64_t kChunkUs = 50'000;
// How long a stream may last on a full disk. Meanwhile, not even deletions may find room.
constexpr std::int64_t kFullDiskUs = 2'000'000;

// Counts as open for as long as it exists.
class CountedCursor {
 public:
  CountedCursor(std::unique_ptr<Cursor> cursor, std::shared_ptr<std::atomic<std::size_t>> count)
      : cursor_(std::move(cursor)), count_(std::move(count)) {}
  CountedCursor(CountedCursor&&) = default;
  CountedCursor& operator=(CountedCursor&&) = delete;
  ~CountedCursor() {
    cursor_.reset();
    if (count_) --*count_;
  }
  Cursor* operator->() const { return cursor_.get(); }

 private:
  std::unique_ptr<Cursor> cursor_;
  std::shared_ptr<std::atomic<std::size_t>> count_;
};

}  // namespace

struct QueryStream::State : std::enable_shared_from_this<State> {
  void next(GuaranteedCallback<ResultChunk> done);
  void read(GuaranteedCallback<ResultChunk> done);
  void end(const Error& why);
  Result<ResultChunk> or_why_ended(Result<ResultChunk> chunk);
  ChunkLimits chunk_limits();

  // Constant once the stream is open.
  std::string node;
  ResultHead head;
  std::int64_t chunk_time_us = 0;
  std::int64_t opened_us = 0;
  std::int64_t expires_us = 0;

  // Guards everything below.
  std::mutex mutex;
  // Valid until `ended` is set.
  Executor* readers = nullptr;
  std::function<void(const Error&)> on_failure;
  // Destroyed when `ended` is set or, if a read is running, at the end of that read.
  std::unique_ptr<CountedCursor> cursor;
  bool reading = false;
  // Deadline of the first chunk; 0 once that has been requested.
  std::int64_t first_chunk_us = 0;
  // What is left of the user's own limit for statements. Reading the response takes none of it.
  std::int64_t time_left_us = std::numeric_limits<std::int32_t>::max() * std::int64_t{1'000};
  std::optional<Error> ended;
};

void QueryStream::State::next(GuaranteedCallback<ResultChunk> done) {
  std::optional<Error> error;
  {
    const std::lock_guard lock(mutex);
    error = ended;
    if (!error) {
      readers->post([self = shared_from_this(), done = std::move(done)]() mutable {
        self->read(std::move(done));
      });
      return;
    }
  }
  done(fail(std::move(*error)));
}

ChunkLimits QueryStream::State::chunk_limits() {
  const std::int64_t now = readers->now_us();
  std::int64_t deadline_us = std::min(now + std::min(chunk_time_us, time_left_us), expires_us);
  const std::int64_t first = std::exchange(first_chunk_us, 0);
  if (first != 0) deadline_us = std::min(deadline_us, first);
  return {.enough = deadline_at(now + kChunkUs), .deadline = deadline_at(deadline_us)};
}

void QueryStream::State::read(GuaranteedCallback<ResultChunk> done) {
  ChunkLimits limits;
  std::optional<Error> error;
  {
    const std::lock_guard lock(mutex);
    error = ended;
    if (!error) {
      reading = true;
      limits = chunk_limits();
    }
  }
  if (error) return done(fail(std::move(*error)));
  const std::int64_t began_us = readers->now_us();
  Result<ResultChunk> chunk = (*cursor)->next(limits);
  time_left_us -= readers->now_us() - began_us;
  if (!chunk && on_failure) on_failure(chunk.error());
  std::unique_ptr<CountedCursor> over;
  {
    const std::lock_guard lock(mutex);
    reading = false;
    if (ended) chunk = std::unexpected(*ended);
    if (!chunk || chunk->last) {
      ended = chunk ? Error{.message = "The stream has been read to its end."} : chunk.error();
      over = std::move(cursor);
    }
  }
  // Must come before the answer, so that a client that has read all of one stream can open another.
  over.reset();
  done(std::move(chunk));
}

void QueryStream::State::end(const Error& why) {
  const std::lock_guard lock(mutex);
  if (ended) return;
  ended = why;
  // read() will destroy the cursor.
  if (reading) return (*cursor)->interrupt();
  // Closing a connection takes time, so a reader thread does it.
  readers->post([over = std::move(cursor)] {});
}

// A read that was dropped when the executor stopped fails with the reason for which the stream was
// ended.
Result<ResultChunk> QueryStream::State::or_why_ended(Result<ResultChunk> chunk) {
  const std::lock_guard lock(mutex);
  if (!chunk && ended) return std::unexpected(*ended);
  return chunk;
}

QueryStream::~QueryStream() {
  state_->end({.message = "The stream was closed."});
}

const ResultHead& QueryStream::head() const {
  return state_->head;
}
const std::string& QueryStream::node() const {
  return state_->node;
}

void QueryStream::next(std::move_only_function<void(Result<ResultChunk>)> done) {
  state_->next(
      GuaranteedCallback<ResultChunk>([state = state_, done = std::move(done)](auto chunk) mutable {
        done(state->or_why_ended(std::move(chunk)));
      }));
}

QueryStreams::QueryStreams(std::string node, OpenCursor open_cursor, Executor& readers,
                           const CoreLimits& limits, std::function<void(const Error&)> on_failure)
    : node_(std::move(node)),
      open_cursor_(std::move(open_cursor)),
      readers_(readers),
      limits_(limits),
      on_failure_(std::move(on_failure)),
      count_(std::make_shared<std::atomic<std::size_t>>(0)) {}

QueryStreams::~QueryStreams() = default;

Result<std::unique_ptr<QueryStream>> QueryStreams::open(Query query) {
  if (count_->fetch_add(1) >= limits_.streams) {
    --*count_;
    return fail(ErrorCode::overloaded, "Node " + node_ + " has " + std::to_string(limits_.streams) +
                                           " result streams open already. Retry shortly.");
  }
  const std::int64_t first_chunk_us = to_us(query.deadline);
  const std::int64_t own_time_ms = query.rights ? query.rights->statement_time_ms : 0;
  Result<std::unique_ptr<Cursor>> cursor = open_cursor_(std::move(query));
  if (!cursor) {
    --*count_;
    return fail(cursor);
  }
  CountedCursor counted(std::move(*cursor), count_);
  auto state = std::make_shared<QueryStream::State>();
  state->node = node_;
  state->head = counted->head();
  state->chunk_time_us = to_us(limits_.statement_time);
  if (own_time_ms != 0) state->time_left_us = own_time_ms * 1'000;
  state->opened_us = readers_.now_us();
  state->expires_us = state->opened_us + to_us(limits_.stream_time);
  state->readers = &readers_;
  state->on_failure = on_failure_;
  state->first_chunk_us = first_chunk_us;
  const std::lock_guard lock(mutex_);
  if (ended_) return std::unexpected(*ended_);
  state->cursor = std::make_unique<CountedCursor>(std::move(counted));
  std::erase_if(streams_, [](const auto& stream) { return stream.expired(); });
  streams_.push_back(state);
  return std::make_unique<QueryStream>(std::move(state));
}

void QueryStreams::end_expired(std::int64_t now_us, bool is_disk_full) {
  const std::lock_guard lock(mutex_);
  for (const auto& weak : streams_) {
    const auto stream = weak.lock();
    if (!stream) continue;
    if (is_disk_full && stream->opened_us + kFullDiskUs <= now_us) {
      stream->end({.code = ErrorCode::overloaded,
                   .message = "The disk is nearly full, so the database cannot preserve for long "
                              "what a stream sees."});
      continue;
    }
    if (stream->expires_us > now_us) continue;
    stream->end({.code = ErrorCode::statement_timeout,
                 .message = "The stream lasted longer than " +
                            std::to_string((stream->expires_us - stream->opened_us) / 1'000) +
                            " ms. Read faster, or page by key."});
  }
}

void QueryStreams::end_all(const Error& why) {
  const std::lock_guard lock(mutex_);
  if (!ended_) ended_ = why;
  for (const auto& weak : streams_) {
    if (const auto stream = weak.lock()) stream->end(why);
  }
  streams_.clear();
}

}  // namespace quorate
