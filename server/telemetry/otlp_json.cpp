#include "server/telemetry/otlp_json.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/json/json_tree.hpp"

namespace quorate {
namespace {

// SpanKind and StatusCode of OpenTelemetry.
constexpr int kInternal = 1;
constexpr int kServer = 2;
constexpr int kError = 2;

JsonTree attribute(const std::string& name, const SpanValue& value) {
  if (const auto* const number = std::get_if<std::int64_t>(&value))
    return {{"key", name}, {"value", {{"intValue", std::to_string(*number)}}}};
  return {{"key", name}, {"value", {{"stringValue", std::get<std::string>(value)}}}};
}

// `offset_us` is what to add to the steady clock for Unix time.
JsonTree to_json(Span span, std::int64_t offset_us) {
  const auto time = [offset_us](std::int64_t at_us) {
    return std::to_string((at_us + offset_us) * 1'000);
  };
  JsonTree json{{"traceId", std::move(span.trace_id)},
                {"spanId", std::move(span.id)},
                {"name", std::move(span.name)},
                {"kind", span.is_request ? kServer : kInternal},
                {"startTimeUnixNano", time(span.begin_us)},
                {"endTimeUnixNano", time(span.end_us)}};
  if (!span.parent_id.empty()) json["parentSpanId"] = std::move(span.parent_id);
  if (span.has_failed) json["status"] = {{"code", kError}};
  for (const auto& [name, value] : span.attributes)
    json["attributes"].push_back(attribute(name, value));
  return json;
}

// A thread that is preempted between reading the two clocks would shift all its spans against those
// of other processes. That only ever lowers the difference, so the greatest of a few is right.
std::int64_t unix_offset_us() {
  auto greatest = std::chrono::nanoseconds::min();
  for (int attempt = 0; attempt < 5; ++attempt) {
    const auto unix_time = std::chrono::system_clock::now().time_since_epoch();
    greatest = std::max(greatest, unix_time - std::chrono::steady_clock::now().time_since_epoch());
  }
  return std::chrono::duration_cast<std::chrono::microseconds>(greatest).count();
}

}  // namespace

std::string to_otlp_json(std::vector<Span> spans,
                         const std::map<std::string, std::string>& resource) {
  const std::int64_t offset_us = unix_offset_us();
  JsonTree list = JsonTree::array();
  for (Span& span : spans) list.push_back(to_json(std::move(span), offset_us));
  JsonTree of_process;
  for (const auto& [name, value] : resource)
    of_process["resource"]["attributes"].push_back(attribute(name, value));
  of_process["scopeSpans"].push_back(
      JsonTree{{"scope", {{"name", "quorate"}}}, {"spans", std::move(list)}});
  JsonTree body;
  body["resourceSpans"].push_back(std::move(of_process));
  return to_text(body);
}

}  // namespace quorate
