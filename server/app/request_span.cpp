#include "server/app/request_span.hpp"

#include <atomic>
#include <charconv>
#include <chrono>
#include <cmath>

#include "core/runtime/executor.hpp"
#include "core/telemetry/spans.hpp"
#include "server/api/router.hpp"

namespace quorate {
namespace {

// The last 56 bits of an id are random, so all processes with the same ratio choose the same
// traces.
bool is_within_ratio(std::string_view trace_id, double ratio) {
  constexpr int kRandomBits = 56;
  const std::string_view digits = trace_id.substr(trace_id.size() - kRandomBits / 4);
  std::uint64_t random = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), random, 16);
  return random >= static_cast<std::uint64_t>(std::ldexp(1 - ratio, kRandomBits));
}

}  // namespace

void begin_span(HttpRequest& request, const TraceSampling& sampling) {
  if (!spans().has_receiver()) return;
  static std::atomic<std::size_t> count = 0;
  std::string& trace = request.context.trace;
  if (trace.empty() && count++ % sampling.one_in != 0) return;
  const std::string trace_id =
      trace.empty() ? new_span_id() + new_span_id() : std::string(trace_id_of(trace));
  const bool has_say = sampling.follows_parent && !trace.empty();
  if (has_say ? !is_sampled(trace) : !is_within_ratio(trace_id, sampling.ratio)) {
    // The id stays for the log, but the flag would have the request's parts traced.
    if (!trace.empty()) trace.back() = '0';
    return;
  }
  if (!trace.empty()) request.client_span = span_id_of(trace);
  trace = "00-" + trace_id + "-" + new_span_id() + "-01";
}

void end_span(const CompletedRequest& answered) {
  const HttpRequest& request = answered.request;
  const RequestContext& context = request.context;
  if (!spans().wants(context)) return;
  const std::int64_t now_us = to_us(std::chrono::steady_clock::now());
  const std::string method(to_string(request.method));
  const std::string route(request.route == nullptr ? "" : request.route->path);
  const unsigned status = answered.response.status;
  spans().add({.name = route.empty() ? method : method + " " + route,
               .begin_us = now_us - answered.duration.count(),
               .end_us = now_us,
               .attributes = {{"http.request.method", method},
                              {"http.route", route},
                              {"http.response.status_code", std::int64_t{status}},
                              {"quorate.request_id", context.id}},
               .trace_id = std::string(trace_id_of(context.trace)),
               .parent_id = request.client_span,
               .id = std::string(span_id_of(context.trace)),
               .is_request = true,
               .has_failed = status >= 500});
}

}  // namespace quorate
