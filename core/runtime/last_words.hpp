// Lets a thread that crashes say what it was working on, before the process ends.
#pragma once

#include <functional>

namespace quorate {

// While this exists, a fault or abort() on this thread calls `words`. The other threads then have
// half a second to send what it has said, and the signal takes its usual course. `words` runs in
// the signal handler: if it blocks on something that the crash has left locked, the process ends
// two seconds later. Signals from other processes call nothing.
class LastWords {
 public:
  explicit LastWords(std::function<void()> words);
  ~LastWords();
  LastWords(const LastWords&) = delete;
  LastWords& operator=(const LastWords&) = delete;

  // Calls this thread's words, as a crash does, unless it has said them already.
  static void say();

 private:
  const std::function<void()> words_;
  LastWords* const outer_;
};

}  // namespace quorate
