// A request body that is read as it arrives, so that only one chunk at a time is in memory.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <string>

#include "base/util/error.hpp"

namespace quorate {

// Runs on the connection's strand.
class BodySource {
 public:
  virtual ~BodySource() = default;

  // Returns the next chunk, usually of at most about 128 KiB; empty at the end of the body. Fails
  // if the client disconnects, is too slow, or sends a malformed body. The client is then told
  // that, whatever the handler responds.
  virtual boost::asio::awaitable<Result<std::string>> next() = 0;

  // Returns true if next() would not have to wait for the client.
  virtual bool is_ready() = 0;

  // For bodies without a foreseeable end: from now on, next() fails once the server stops, instead
  // of waiting for the client.
  virtual void end_on_stop() = 0;
};

}  // namespace quorate
