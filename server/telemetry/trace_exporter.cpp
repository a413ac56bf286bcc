#include "server/telemetry/trace_exporter.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

#include "core/util/version.hpp"
#include "server/http/http_fetch.hpp"
#include "server/json/json_tree.hpp"

namespace quorate {
namespace {

using Clock = std::chrono::steady_clock;

// They make a request of about 8 MB.
constexpr std::size_t kMostWaiting = 20'000;
constexpr std::chrono::seconds kPause{1};
constexpr std::chrono::seconds kTimeToSend{3};
constexpr std::chrono::seconds kTimeToEnd{1};
constexpr std::string_view kPath = "/v1/traces";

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

std::string url_of(std::string collector) {
  while (collector.ends_with('/')) collector.pop_back();
  return collector.ends_with(kPath) ? collector : collector + std::string(kPath);
}

}  // namespace

TraceExporter::TraceExporter(std::string collector, std::string instance)
    : url_(url_of(std::move(collector))),
      instance_(std::move(instance)),
      thread_([this](const std::stop_token& stop) { run(stop); }) {
  spans().send_to([this](Span span) { add(std::move(span)); });
}

TraceExporter::~TraceExporter() {
  spans().send_to({});
  is_stopping_ = true;
}

void TraceExporter::add(Span span) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() < kMostWaiting)
    waiting_.push_back(std::move(span));
  else
    ++dropped_;
}

void TraceExporter::run(const std::stop_token& stop) {
  for (bool is_last = false; !is_last;) {
    std::vector<Span> ready;
    {
      std::unique_lock lock(mutex_);
      wake_.wait_for(lock, stop, kPause, [] { return false; });
      is_last = stop.stop_requested();
      ready = std::exchange(waiting_, {});
      if (const std::size_t dropped = std::exchange(dropped_, 0); dropped != 0)
        spdlog::warn("{} spans were not sent: the collector is too slow", dropped);
    }
    if (!ready.empty()) send(std::move(ready), is_last);
  }
}

void TraceExporter::send(std::vector<Span> spans, bool is_last) {
  const auto unix_time = std::chrono::system_clock::now().time_since_epoch();
  const auto offset = unix_time - Clock::now().time_since_epoch();
  const std::int64_t offset_us =
      std::chrono::duration_cast<std::chrono::microseconds>(offset).count();
  JsonTree list = JsonTree::array();
  for (Span& span : spans) list.push_back(to_json(std::move(span), offset_us));
  const JsonTree attributes{attribute("service.name", std::string("quorate")),
                            attribute("service.version", std::string(kVersion)),
                            attribute("service.instance.id", instance_)};
  const JsonTree scope{{"scope", {{"name", "quorate"}}}, {"spans", std::move(list)}};
  const JsonTree body{
      {"resourceSpans", JsonTree::array({{{"resource", {{"attributes", attributes}}},
                                          {"scopeSpans", JsonTree::array({scope})}}})}};
  const Result<FetchedResponse> response =
      fetch({.url = url_,
             .method = "POST",
             .headers = {"Content-Type: application/json"},
             .body = to_text(body),
             .time = is_last ? kTimeToEnd : kTimeToSend,
             .is_cancelled = is_last ? nullptr : &is_stopping_});
  const bool is_sent = response && response->status / 100 == 2;
  if (!is_sent && !has_failed_) {
    spdlog::warn(
        "traces cannot be sent to {}: {}", url_,
        response ? "status " + std::to_string(response->status) : response.error().message);
  } else if (is_sent && has_failed_) {
    spdlog::info("traces are sent again");
  }
  has_failed_ = !is_sent;
}

}  // namespace quorate
