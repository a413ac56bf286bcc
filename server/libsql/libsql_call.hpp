// The use of a stream by one HTTP request, or by one request on a WebSocket.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "server/api/handler_tools.hpp"
#include "server/api/served_database.hpp"
#include "server/libsql/libsql_steps.hpp"

namespace quorate {

struct LibsqlCall {
  // Both must outlive it. The request must have been admitted.
  LibsqlCall(const ServedDatabase& used, const HttpRequest& admitted)
      : served(used),
        request(admitted),
        deadline(deadline_after(used.limits.core.default_timeout)),
        session(used.access, used.transactions, admitted, deadline) {}

  // For a query that has run apart from the stream.
  void note_read(std::uint64_t seen) { read_index = std::max(read_index, std::optional(seen)); }
  // The latest that an answer is based on.
  std::optional<std::uint64_t> index() const { return std::max(read_index, session.index()); }

  const ServedDatabase& served;
  const HttpRequest& request;
  const Deadline deadline;
  StreamSession session;
  LibsqlStream stream{session};
  LibsqlSteps steps{session, stream};
  std::optional<std::uint64_t> read_index;
};

}  // namespace quorate
