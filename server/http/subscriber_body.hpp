// A response body that may stay open, and quiet, for as long as its client likes. Its connection
// holds no buffers while it waits, does not count as a request in progress of its user, and does
// not delay the server's stop.
#pragma once

#include "server/http/body_stream.hpp"

namespace quorate {

class SubscriberBody : public BodyStream {
 public:
  // The client has closed the connection. A next() that waits must return soon.
  virtual void abandon() = 0;
  // Whether others need the memory of a client that has stopped reading.
  virtual bool is_memory_short() const = 0;
};

}  // namespace quorate
