// The thread that asks for a lock or gives one up, while it waits for the response.
//
// Threads: the one that serves its request.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

namespace quorate::mount {

class LockCaller {
 public:
  virtual ~LockCaller() = default;

  virtual bool is_helper() const = 0;
  // 0 if it runs in another container.
  virtual std::uint64_t thread() const = 0;
  // Returns the first bytes of the file as its mappings have them, or fewer if the kernel does not
  // tell. Blocks briefly.
  virtual std::string read_mapped(std::size_t size) = 0;
  // Keeps its call from returning. Returns true if its process is killed, and false if the request
  // will stay unanswered instead.
  virtual bool stop() = 0;
};

}  // namespace quorate::mount
