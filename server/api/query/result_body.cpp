#include "server/api/query/result_body.hpp"

#include "server/http/await_result.hpp"
#include "server/http/problem.hpp"

namespace quorate {

namespace {

// Far more than a chunk may take.
constexpr std::chrono::minutes kChunkTime{10};

}  // namespace

boost::asio::awaitable<Result<ResultChunk>> await_chunk(QueryStream& stream) {
  const Deadline deadline = std::chrono::steady_clock::now() + kChunkTime;
  auto start = [&stream](auto done) { stream.next(std::move(done)); };
  co_return co_await await_result<ResultChunk>(deadline, std::move(start));
}

boost::asio::awaitable<BodyStream::Progress> ResultBody::next(std::string& out) {
  if (begun_) {
    Result<ResultChunk> chunk = co_await await_chunk(*stream_);
    if (!chunk) {
      failure_ = std::move(chunk.error());
      format_->failure(out, problem_response(failure_, request_id_).body);
      co_return Progress::cut;
    }
    chunk_ = std::move(*chunk);
  } else {
    format_->begin(out, stream_->head(), stream_->node());
    begun_ = true;
  }
  for (const Row& row : chunk_.rows) format_->row(out, row);
  rows_ += chunk_.rows.size();
  chunk_.rows.clear();
  if (!chunk_.last) co_return Progress::more;
  format_->end(out, rows_, chunk_.truncated);
  co_return Progress::end;
}

BodyTrailers ResultBody::trailers() const {
  return {{kRowsTrailer, std::to_string(rows_)}};
}

}  // namespace quorate
