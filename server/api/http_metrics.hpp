// Counts requests and connections. Thread-safe, and cheap enough for every request.
#pragma once

#include <spdlog/fmt/fmt.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <string>
#include <vector>

#include "core/telemetry/histogram.hpp"
#include "server/api/router.hpp"

namespace quorate {

class HttpMetrics {
 public:
  HttpMetrics();

  // `route` is nullptr if no route matched the request.
  void count(const Route* route, unsigned status, std::chrono::microseconds duration,
             std::uint64_t bytes);

  // Appends the metrics in the Prometheus text format, version 0.0.4.
  void append(std::string& out) const;

  // Connections that are currently open.
  std::atomic<std::int64_t> connections = 0;

 private:
  // Indexed by the first digit of the status: 2 counts 2xx.
  static constexpr std::size_t kStatusClasses = 6;
  struct RequestTimes {
    static constexpr std::array kBounds{0.001, 0.0025, 0.005, 0.01, 0.025, 0.1,
                                        0.25,  1.0,    2.5,   10.0, 60.0};
  };

  struct RouteStats {
    std::array<std::atomic<std::uint64_t>, kStatusClasses> statuses = {};
    Histogram<RequestTimes> durations;
  };

  void append_requests(std::string& out) const;
  void append_durations(std::string& out) const;
  static std::string labels_of(std::size_t route);

  // One for each element of api_routes(), in the same order, and one for requests without a route.
  std::vector<RouteStats> routes_;
  std::atomic<std::uint64_t> bytes_ = 0;
};

// Appends the samples of a histogram. `labels` is empty or ends with a comma.
template <typename Scale>
void append_histogram(std::string& out, std::string_view name, std::string_view labels,
                      const Histogram<Scale>& histogram) {
  std::uint64_t below = 0;
  for (std::size_t i = 0; i < histogram.kBuckets; ++i) {
    below += histogram.count(i);
    const std::string bound =
        i < histogram.kBounds.size() ? fmt::format("{}", histogram.kBounds[i]) : "+Inf";
    fmt::format_to(std::back_inserter(out), "{}_bucket{{{}le=\"{}\"}} {}\n", name, labels, bound,
                   below);
  }
  const std::string rest =
      labels.empty() ? "" : fmt::format("{{{}}}", labels.substr(0, labels.size() - 1));
  fmt::format_to(std::back_inserter(out), "{0}_sum{1} {2}\n{0}_count{1} {3}\n", name, rest,
                 histogram.sum(), below);
}

// Appends the lines that precede the samples of a metric.
void append_metric_head(std::string& out, std::string_view name, std::string_view type,
                        std::string_view help);

}  // namespace quorate
