// Lets a part that was waiting make its node continue.
//
// Threads: the writer thread.
#pragma once

#include "core/consensus/types.hpp"

namespace quorate {

class NodeLoop {
 public:
  virtual ~NodeLoop() = default;
  // Applies committed entries and starts the next write, as far as possible.
  virtual void advance() = 0;
  // Calls advance() once the log is delivered up to this index, even if other databases have all of
  // the entries up to there.
  virtual void advance_at(Index index) = 0;
};

}  // namespace quorate
