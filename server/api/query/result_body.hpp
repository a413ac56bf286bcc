// Streams the result of a query as a response body.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "core/replica/query_stream.hpp"
#include "server/access/shared_slots.hpp"
#include "server/api/query/result_format.hpp"
#include "server/http/body_stream.hpp"

namespace quorate {

class ResultBody : public BodyStream {
 public:
  // `first` is the first chunk, read in advance so that an error in the statement still gets its
  // own status.
  ResultBody(std::unique_ptr<QueryStream> stream, ResultChunk first,
             std::unique_ptr<ResultFormat> format, std::string request_id, SharedSlots::Slot turn)
      : stream_(std::move(stream)),
        chunk_(std::move(first)),
        format_(std::move(format)),
        request_id_(std::move(request_id)),
        turn_(std::move(turn)) {}

  boost::asio::awaitable<Progress> next(std::string& out) override;
  BodyTrailers trailers() const override;
  const Error& failure() const override { return failure_; }

 private:
  const std::unique_ptr<QueryStream> stream_;
  ResultChunk chunk_;
  const std::unique_ptr<ResultFormat> format_;
  const std::string request_id_;
  const SharedSlots::Slot turn_;
  // Number of rows written so far.
  std::uint64_t rows_ = 0;
  bool begun_ = false;
  Error failure_;
};

// Trailer field with the number of rows.
inline constexpr std::string_view kRowsTrailer = "Quorate-Rows";

// Waits for the next chunk of the stream.
boost::asio::awaitable<Result<ResultChunk>> await_chunk(QueryStream& stream);

}  // namespace quorate
