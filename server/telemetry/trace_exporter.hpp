// Sends spans to an OpenTelemetry collector in batches, on a thread of its own. After a transient
// failure, it retries with exponential backoff, while new spans wait in a bounded queue.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "config/trace_options.hpp"
#include "core/telemetry/repeated_events.hpp"
#include "core/telemetry/spans.hpp"

namespace quorate {

class TraceExporter {
 public:
  // `instance` tells the processes of a cluster apart.
  TraceExporter(TraceOptions options, const std::string& instance);
  // Sends what is left, within a second.
  ~TraceExporter();
  TraceExporter(const TraceExporter&) = delete;
  TraceExporter& operator=(const TraceExporter&) = delete;

  // Thread-safe, never blocks. Drops the span if the queue is full.
  void add(Span span);

 private:
  void run(const std::stop_token& stop);
  // Returns the oldest spans as the body of a request; "" if there are none.
  std::string take_batch();
  // Returns false if the exporter was stopped before the batch was done with.
  bool deliver(const std::string& batch, const std::stop_token& stop);
  void flush(std::string batch);
  void report(const std::string& problem, const std::string& consequence);

  const TraceOptions options_;
  std::mutex mutex_;
  std::condition_variable_any wake_;
  // Guarded by mutex_.
  std::deque<Span> waiting_;
  // Guarded by mutex_.
  std::size_t dropped_ = 0;
  // For the exporter's thread only.
  bool has_reported_ = false;
  RepeatedEvents problems_;
  std::atomic<bool> is_stopping_ = false;
  std::jthread thread_;
};

}  // namespace quorate
