#include "server/telemetry/trace_exporter.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/util/backoff.hpp"
#include "base/util/random_number.hpp"
#include "base/util/version.hpp"
#include "base/util/waiting.hpp"
#include "server/http/url_text.hpp"
#include "server/telemetry/otlp_client.hpp"
#include "server/telemetry/otlp_json.hpp"

namespace quorate {
namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::size_t kMostWaiting = 20'000;
// They make a request of less than 1 MB.
constexpr std::size_t kBatchSpans = 2'000;
constexpr milliseconds kExportPause{1'000};
constexpr Backoff<> kExportBackoff{.first = milliseconds(250), .longest = milliseconds(30'000)};
// For one batch.
constexpr std::chrono::seconds kTimeToRetry{300};
constexpr milliseconds kTimeToEnd{1'000};
// The same problem is not logged again for this long, unless it is frequent.
constexpr std::chrono::minutes kProblemTime{10};

TraceOptions with_own_resource(TraceOptions options, const std::string& instance) {
  options.resource.emplace("service.name", "quorate");
  options.resource.emplace("service.version", quorate::kVersion);
  options.resource.emplace("service.instance.id", instance);
  return options;
}

// Returns from a half to all of the time, so that processes do not retry in step.
milliseconds with_jitter(milliseconds time) {
  const auto half = static_cast<std::uint64_t>(time.count() / 2);
  return milliseconds(half + random_number() % (half + 1));
}

}  // namespace

TraceExporter::TraceExporter(TraceOptions options, const std::string& instance)
    : options_(with_own_resource(std::move(options), instance)),
      thread_([this](const std::stop_token& stop) { run(stop); }) {
  spans().send_to([this](Span span) { add(std::move(span)); });
}

TraceExporter::~TraceExporter() {
  spans().send_to({});
}

void TraceExporter::add(Span span) {
  const std::lock_guard lock(mutex_);
  if (waiting_.size() < kMostWaiting)
    waiting_.push_back(std::move(span));
  else
    ++dropped_;
  if (waiting_.size() == kBatchSpans) wake_.notify_one();
}

void TraceExporter::run(const std::stop_token& stop) {
  const std::stop_callback cancel(stop, [this] { is_stopping_ = true; });
  while (true) {
    {
      std::unique_lock lock(mutex_);
      wake_.wait_for(lock, stop, kExportPause, [this] { return waiting_.size() >= kBatchSpans; });
    }
    std::string batch = take_batch();
    if (stop.stop_requested() || (!batch.empty() && !deliver(batch, stop)))
      return flush(std::move(batch));
  }
}

std::string TraceExporter::take_batch() {
  std::unique_lock lock(mutex_);
  const auto end = waiting_.begin() + std::min<std::ptrdiff_t>(std::ssize(waiting_), kBatchSpans);
  std::vector<Span> batch(std::move_iterator(waiting_.begin()), std::move_iterator(end));
  waiting_.erase(waiting_.begin(), end);
  const std::size_t dropped = std::exchange(dropped_, 0);
  lock.unlock();
  if (dropped != 0) spdlog::warn("{} spans were not sent: the collector is too slow", dropped);
  return batch.empty() ? "" : to_otlp_json(std::move(batch), options_.resource);
}

bool TraceExporter::deliver(const std::string& batch, const std::stop_token& stop) {
  const Clock::time_point until = Clock::now() + kTimeToRetry;
  for (milliseconds backoff = kExportBackoff.first;; backoff = kExportBackoff.after(backoff)) {
    const ExportOutcome outcome = post_traces(options_, batch, options_.timeout, &is_stopping_);
    if (!outcome.is_transient) {
      report(outcome.problem, "not retrying");
      return true;
    }
    if (stop.stop_requested()) return false;
    const milliseconds pause =
        std::max<milliseconds>(std::min(outcome.retry_after, kTimeToRetry), with_jitter(backoff));
    const bool gives_up = Clock::now() + pause > until;
    report(outcome.problem, gives_up ? "dropping the spans" : "retrying");
    // The collector needs the pause, whichever batch comes next.
    if (!sleep_unless_stopped(stop, pause) || gives_up) return gives_up;
  }
}

void TraceExporter::flush(std::string batch) {
  const Clock::time_point until = Clock::now() + kTimeToEnd;
  for (; !batch.empty(); batch = take_batch()) {
    const auto left = std::chrono::duration_cast<milliseconds>(until - Clock::now());
    const ExportOutcome outcome =
        left.count() > 0 ? post_traces(options_, batch, left, nullptr)
                         : ExportOutcome{.problem = "the server is stopping", .is_transient = true};
    report(outcome.problem, outcome.is_transient ? "dropping the spans" : "not retrying");
    if (outcome.is_transient) return;
  }
}

void TraceExporter::report(const std::string& problem, const std::string& consequence) {
  if (problem.empty()) {
    if (std::exchange(has_reported_, false)) spdlog::info("traces are sent again");
    return;
  }
  // Messages differ in their times and counts, so only their beginnings are compared.
  constexpr std::size_t kComparedBytes = 10;
  if (problems_.note(problem.substr(0, kComparedBytes) + consequence, kProblemTime) == 0) return;
  has_reported_ = true;
  spdlog::warn("traces cannot be sent to {}: {}; {}", url_without_secrets(options_.to), problem,
               consequence);
}

}  // namespace quorate
