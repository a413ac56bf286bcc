// Tells OpenTelemetry what was done for a client's request, and how long it took. Only requests
// whose traceparent asks for it are reported.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/data/request_context.hpp"

namespace quorate {

using SpanValue = std::variant<std::int64_t, std::string>;

// Times are those of Executor::now_us().
struct Span {
  std::string name;
  std::int64_t begin_us = 0;
  std::int64_t end_us = 0;
  std::vector<std::pair<std::string, SpanValue>> attributes = {};
  // 32 and 16 hexadecimal digits. Without a parent, it is the first of its trace.
  std::string trace_id = {};
  std::string parent_id = {};
  std::string id = {};
  // It is the whole request, as the client sees it.
  bool is_request = false;
  bool has_failed = false;
};

class Spans {
 public:
  // The receiver is called by any thread, and must not block. To be set before the first request,
  // and to be removed after the last.
  void send_to(std::function<void(Span)> receiver) { receiver_ = std::move(receiver); }

  bool has_receiver() const { return receiver_ != nullptr; }
  bool wants(const RequestContext& context) const;
  // Adds a part of what was done for a request that wants() is true for.
  void add_part(const RequestContext& context, Span span) const;
  void add(Span span) const { receiver_(std::move(span)); }

 private:
  std::function<void(Span)> receiver_;
};

// Returns 16 hexadecimal digits.
std::string new_span_id();

// Those of this process.
Spans& spans();

}  // namespace quorate
