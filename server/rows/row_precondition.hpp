// The row version that a request expects, from the headers If-Match and If-None-Match (RFC 9110
// §13.1). A row's entity tag has a digest of its content (row_content.hpp), after its
// version if that is an integer: "3-9f2c...". If-Match also accepts a bare version: "3".
#pragma once

#include <string>
#include <string_view>

#include "base/data/value.hpp"
#include "base/util/error.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

struct RowPrecondition {
  enum class Kind {
    // If-Match: "3" or "3-9f2c..."
    version,
    // If-Match: *
    any_version,
    // If-None-Match: *
    absent,
  };
  Kind kind = Kind::version;
  // Set for Kind::version. NULL if the tag has none.
  Value version = {};
  // Set for Kind::version, with its quotes.
  std::string tag = {};

  bool is_bare_version() const;
};

// Decodes the precondition of a request that changes a row. Errors: precondition_required if there
// is none; malformed_request if there are several, if the value is neither a single strong tag nor
// "*", or for If-None-Match if the request cannot create a row.
Result<RowPrecondition> read_precondition(const HttpRequest& request, bool may_create);

// Returns true if the client already has this row: the If-None-Match header of a GET request
// has this tag, weak or strong, or "*".
bool is_not_modified(const HttpRequest& request, std::string_view tag);

}  // namespace quorate
