// A response body that is produced while it is sent, so that only one chunk at a time is in memory.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

using BodyTrailers = std::vector<std::pair<std::string_view, std::string>>;

// Runs on the connection's strand.
class BodyStream {
 public:
  virtual ~BodyStream() = default;

  // `cut` means that the body failed: what was produced so far is sent, and the connection is
  // closed without the end of the body, so that the client cannot mistake it for complete.
  enum class Progress { more, end, cut };

  // Appends the next chunk to `out`. Called once the previous chunk has been written; not called
  // again after `end` or `cut`.
  virtual boost::asio::awaitable<Progress> next(std::string& out) = 0;

  // Valid after `end`: the trailer fields, sent after the last chunk.
  virtual BodyTrailers trailers() const { return {}; }
  // Valid after `cut`: why the body failed.
  virtual const Error& failure() const = 0;
};

}  // namespace quorate
