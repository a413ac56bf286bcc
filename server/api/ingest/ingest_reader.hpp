// Splits an upload into rows of parameters, and groups the rows into chunks of one transaction
// each. The same bytes always give the same chunks, however they arrive.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/util/error.hpp"
#include "common/csv/row_batch.hpp"

namespace quorate {

inline constexpr std::size_t kIngestChunkBytes = 4UL * 1024 * 1024;

struct IngestStatement {
  std::string sql;
  RowBatch batch = {};
};

using IngestChunk = std::vector<IngestStatement>;

// Runs on the connection's strand.
class IngestReader {
 public:
  virtual ~IngestReader() = default;

  // Returns the next chunk if the input read so far completes it. Otherwise returns nullopt: call
  // read(), unless is_over(). Errors, with their line: malformed_request, limit_exceeded.
  virtual Result<std::optional<IngestChunk>> take() = 0;
  // Returns true if there are no more chunks.
  virtual bool is_over() const = 0;

  // Returns true if read() would not have to wait for the client.
  virtual bool is_ready() = 0;
  // An error without a line means that the upload was cut off.
  virtual boost::asio::awaitable<Result<void>> read() = 0;

  // Returns sentences about what was skipped or converted, if the format has such a thing.
  virtual std::optional<std::vector<std::string>> notes() const { return std::nullopt; }
};

}  // namespace quorate
