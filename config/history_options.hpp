// Options for the subscribers to the history of rows, as plain values with their defaults.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>
#include <vector>

namespace quorate {

struct HistoryOptions {
  // Feeds, live queries and long polls that are open at the same time.
  std::size_t subscribers = 20'000;
  // For the recent changes that they share, and for what waits to be sent to them.
  std::size_t subscriber_memory_bytes = 128UL * 1024 * 1024;
  // A quiet feed reports its position this often.
  std::chrono::milliseconds progress_every{10'000};
  // HOST, HOST:PORT or *.DOMAIN. Empty: no webhook may be set, and none is sent.
  std::vector<std::string> webhook_hosts;
  // A PEM file with CAs that certify receivers, beside those that the system trusts. May be empty.
  std::string webhook_authorities;
  std::chrono::milliseconds webhook_timeout{15'000};
  // The pause between attempts grows up to this.
  std::chrono::milliseconds webhook_longest_pause{300'000};
};

}  // namespace quorate
