// Sends spans to an OpenTelemetry collector, by OTLP over HTTP.
#pragma once

#include <atomic>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "core/telemetry/spans.hpp"

namespace quorate {

class TraceExporter {
 public:
  // `collector` is a URL such as http://127.0.0.1:4318. `instance` tells the processes of a cluster
  // apart.
  TraceExporter(std::string collector, std::string instance);
  // Sends what is left, within a second.
  ~TraceExporter();
  TraceExporter(const TraceExporter&) = delete;
  TraceExporter& operator=(const TraceExporter&) = delete;

  // Thread-safe, never blocks. Drops the span if the collector takes them too slowly.
  void add(Span span);

 private:
  void run(const std::stop_token& stop);
  void send(std::vector<Span> spans, bool is_last);

  const std::string url_;
  const std::string instance_;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  // Guarded by mutex_.
  std::vector<Span> waiting_;
  // Guarded by mutex_.
  std::size_t dropped_ = 0;
  bool has_failed_ = false;
  std::atomic<bool> is_stopping_ = false;
  std::jthread thread_;
};

}  // namespace quorate
