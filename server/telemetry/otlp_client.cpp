#include "server/telemetry/otlp_client.hpp"

#define ZLIB_CONST
#include <zlib.h>

#include <new>

#include "base/http/http_fetch.hpp"
#include "base/json/json_tree.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxCollectorResponseBytes = 4UL * 1024 * 1024;
constexpr std::size_t kMaxCollectorMessageBytes = 300;

std::string gzipped(const std::string& text) {
  // 16 asks for gzip's header instead of zlib's.
  constexpr int kWindowBits = MAX_WBITS + 16;
  z_stream stream{};
  if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, kWindowBits, MAX_MEM_LEVEL,
                   Z_DEFAULT_STRATEGY) != Z_OK)
    throw std::bad_alloc();
  // With this much room, one call finishes.
  std::string packed(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<const Bytef*>(text.data());
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  deflate(&stream, Z_FINISH);
  packed.resize(stream.total_out);
  deflateEnd(&stream);
  return packed;
}

// Returns a member's text or number, short and with control characters escaped; "" if it has none.
std::string collector_says(const JsonTree& object, const char* name) {
  const auto member = object.find(name);
  if (member == object.end()) return {};
  if (!member->is_string()) return member->is_number() ? to_text(*member) : "";
  const std::string quoted =
      to_text(member->get<std::string>().substr(0, kMaxCollectorMessageBytes));
  return quoted.substr(1, quoted.size() - 2);
}

ExportOutcome outcome_of_export(const FetchedResponse& response) {
  const JsonTree body = JsonTree::parse(response.body, nullptr, false);
  const auto detail = [](const std::string& text) { return text.empty() ? "" : ": " + text; };
  const long status = response.status;
  if (status / 100 != 2) {
    return {.problem = "status " + std::to_string(status) + detail(collector_says(body, "message")),
            .is_transient = status == 429 || status == 502 || status == 503 || status == 504,
            .retry_after = response.retry_after};
  }
  const auto partial = body.find("partialSuccess");
  if (partial == body.end()) return {};
  const std::string rejected = collector_says(*partial, "rejectedSpans");
  const std::string why = detail(collector_says(*partial, "errorMessage"));
  if (!rejected.empty() && rejected != "0")
    return {.problem = "it rejected " + rejected + " spans" + why};
  return {.problem = why.empty() ? "" : "it warns" + why};
}

}  // namespace

ExportOutcome post_traces(const TraceOptions& options, const std::string& json,
                          std::chrono::milliseconds time, const std::atomic<bool>* is_cancelled) {
  FetchRequest request{.url = options.to,
                       .method = "POST",
                       .headers = {"Content-Type: application/json"},
                       .body = options.uses_gzip ? gzipped(json) : json,
                       .authorities = options.authorities,
                       .time = time,
                       .max_bytes = kMaxCollectorResponseBytes,
                       .is_repeatable = true,
                       .is_cancelled = is_cancelled,
                       .client_certificate = options.certificate,
                       .client_key = options.key};
  if (options.uses_gzip) request.headers.emplace_back("Content-Encoding: gzip");
  for (const auto& [name, value] : options.headers)
    request.headers.push_back(std::string(name).append(": ").append(value));
  const Result<FetchedResponse> response = fetch(request);
  if (!response) return {.problem = response.error().message, .is_transient = true};
  return outcome_of_export(*response);
}

}  // namespace quorate
