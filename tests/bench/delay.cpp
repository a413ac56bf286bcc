// Delayed links for the benchmarks in Python. Reads the delay of each direction in microseconds,
// and then loopback ports. For each, prints a port that leads there. Ends with its input.
#include <chrono>
#include <cstdint>
#include <exception>
#include <iostream>

#include "tests/bench/work/delayed_links.hpp"

int main() {
  try {
    std::uint32_t delay_us = 0;
    std::cin >> delay_us;
    quorate::bench::DelayedLinks links{std::chrono::microseconds(delay_us)};
    for (std::uint16_t port = 0; std::cin >> port;)
      std::cout << links.to(port) << '\n' << std::flush;
    return std::cin.eof() ? 0 : 1;
  } catch (const std::exception& error) {
    std::cerr << "quorate-delay: " << error.what() << '\n';
    return 1;
  }
}
