#include "tests/sanitizers/faults.hpp"

#include <atomic>
#include <climits>
#include <cstdlib>
#include <thread>
#include <vector>

#include "clients/child/signal_relay.hpp"

namespace quorate {
namespace {

void use_after_free() {
  std::vector<int> numbers(1);
  int& first = numbers.front();
  numbers.resize(numbers.capacity() + 1);
  ++first;
}

void overflow(int step) {
  [[maybe_unused]] volatile int sum = INT_MAX + step;
}

// A relaxed flag keeps the two writes apart in time, but does not order them.
void race() {
  alignas(64) static volatile int shared = 0;
  std::atomic<bool> has_written = false;
  const std::jthread other([&] {
    shared = 1;
    has_written.store(true, std::memory_order_relaxed);
  });
  while (!has_written.load(std::memory_order_relaxed)) std::this_thread::yield();
  shared = shared + 1;
}

// A mount and a host install handlers of their own, which must not hide it.
void crash() {
  child::SignalRelay::of_process();
  std::abort();
}

}  // namespace

void commit_fault(std::string_view name) {
  if (name == "use-after-free") use_after_free();
  if (name == "overflow") overflow(1);
  if (name == "race") race();
  if (name == "crash") crash();
}

}  // namespace quorate
