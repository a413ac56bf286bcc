// What a compiled statement remembers for ChangeCapture::expect().
#pragma once

#include <cstdint>

#include "engines/sqlite/statement_text.hpp"

namespace quorate {

struct KnownWrites {
  // The version of the schema in which its tables were looked up; 0 if they have not been.
  std::uint64_t schema_version = 0;
  // Those of the statement and, once they are looked up, of its tables and their triggers.
  Resolutions resolutions;
  // See ChangeCapture::may_miscompute().
  bool may_miscompute = false;
};

}  // namespace quorate
