// The use of a stream by one HTTP request, or by one request on a WebSocket.
#pragma once

#include "server/api/handler_tools.hpp"
#include "server/libsql/libsql_stream.hpp"

namespace quorate {

struct LibsqlCall {
  // Both must outlive it. The request must have been admitted.
  LibsqlCall(const Services& used, const HttpRequest& admitted)
      : services(used),
        request(admitted),
        deadline(deadline_after(used.limits.default_timeout)),
        stream(used, admitted, deadline) {}

  const Services& services;
  const HttpRequest& request;
  const Deadline deadline;
  LibsqlStream stream;
};

}  // namespace quorate
