// Splits an upload into lines, each a row of parameters in JSON, and groups the rows into chunks of
// one transaction each. The same bytes always give the same chunks, however they arrive.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <limits>
#include <optional>
#include <vector>

#include "server/api/line_reader.hpp"
#include "server/json/json_reader.hpp"
#include "server/json/parameter_rows_json.hpp"

namespace quorate {

inline constexpr std::size_t kIngestChunkBytes = 4UL * 1024 * 1024;

struct IngestChunk {
  ParameterRows rows;
  // Line number of each row, from 1.
  std::vector<std::uint64_t> lines;
};

// What is wrong, and on which line.
struct IngestFailure {
  Error error;
  std::optional<std::uint64_t> line = {};
};

// Runs on the connection's strand.
class IngestReader {
 public:
  struct Limits {
    // A chunk is complete once it reaches `chunk_rows` or `chunk_bytes`. By default, the whole
    // upload is a single chunk.
    std::size_t chunk_rows = std::numeric_limits<std::size_t>::max();
    std::size_t chunk_bytes = std::numeric_limits<std::size_t>::max();
    std::size_t upload_bytes = std::numeric_limits<std::size_t>::max();
    JsonLimits json;
    // Limits for the rows of each chunk.
    ParameterRowsLimits rows;
  };

  // The source must outlive this object.
  IngestReader(BodySource& source, const Limits& limits)
      : input_(source), limits_(limits), builder_(limits.rows) {}

  // Returns the next chunk if the input read so far completes it. Otherwise returns nullopt: call
  // read(), unless is_over(). Errors: malformed_request, limit_exceeded.
  std::expected<std::optional<IngestChunk>, IngestFailure> take();
  // Returns true if there are no more chunks.
  bool is_over() const { return input_.is_over() && lines_.empty(); }

  // Returns true if read() would not have to wait for the client.
  bool is_ready() { return input_.is_ready(); }
  boost::asio::awaitable<std::expected<void, IngestFailure>> read();

 private:
  std::expected<void, IngestFailure> take_line(std::string_view line);

  LineReader input_;
  const Limits limits_;
  ParameterRowsBuilder builder_;
  std::size_t read_bytes_ = 0;
  // Line numbers of the rows in the builder.
  std::vector<std::uint64_t> lines_;
};

}  // namespace quorate
