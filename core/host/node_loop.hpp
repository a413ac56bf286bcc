// Lets a part that was waiting make its node continue.
//
// Threads: the writer thread.
#pragma once

namespace quorate {

class NodeLoop {
 public:
  virtual ~NodeLoop() = default;
  // Applies committed entries and starts the next write, as far as possible.
  virtual void advance() = 0;
};

}  // namespace quorate
