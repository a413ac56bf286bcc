#include "server/api/transactions/transaction_stream.hpp"

#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <mutex>
#include <span>
#include <utility>
#include <vector>

#include "base/util/random_number.hpp"
#include "core/coordinator/table_renames.hpp"
#include "core/data/series.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/http/overdue_results.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostPendingBytes = 4UL * 1024 * 1024;
// What is ready is sent at the latest when it has this size.
constexpr std::size_t kChunkBytes = 64UL * 1024;
// If lines wait for each other longer than this, fewer are begun at once.
constexpr std::chrono::milliseconds kMostQueueTime{250};
// While they take a small part of that, each outcome makes room for several more.
constexpr std::chrono::milliseconds kQuickTime = kMostQueueTime / 16;
constexpr std::size_t kQuickGrowth = 7;
// A series takes one place in the core's queue, so it may have more lines than a stream has places.
constexpr std::size_t kLongestSeries = 2'000;
// The core usually keeps the deadline itself.
constexpr std::chrono::seconds kGrace{1};

Result<TransactionRequest> decode_line(const DatabaseAccess& access, const JsonLimits& json_limits,
                                       std::string_view line, std::string key) {
  Result<JsonValue> json = read_json(line, json_limits, transaction_rows(access.limits));
  if (!json) return fail(json);
  if (auto* const object = json->as<JsonValue::Object>()) {
    const auto given = std::ranges::find(*object, "idempotency_key", &JsonMember::name);
    if (given != object->end()) {
      auto* const text = given->value.as<std::string>();
      if (text == nullptr)
        return fail(ErrorCode::malformed_request, "/idempotency_key must be a string.");
      if (auto valid = check_idempotency_key(*text); !valid) return fail(valid);
      key = std::move(*text);
      object->erase(given);
    }
  }
  Result<TransactionRequest> request = decode_transaction(*json, access.limits, "idempotency_key");
  if (!request) return request;
  if (auto valid = check_mode(access.cluster, request->transaction); !valid) return fail(valid);
  if (!key.empty()) give_key(request->transaction, std::move(key), access.limits);
  return request;
}

Error stopping() {
  return {.code = ErrorCode::shutting_down, .message = "The server is stopping."};
}

}  // namespace

// The outcomes that the core has reported, on any thread.
struct TransactionStream::Arrivals {
  explicit Arrivals(const boost::asio::any_io_executor& strand) : wake(strand) {}

  boost::asio::steady_timer wake;
  std::mutex mutex;
  // Guarded by mutex. With the numbers of their transactions.
  std::vector<std::pair<std::uint64_t, Result<WriteReceipt>>> outcomes;
  // Guarded by mutex. The stream waits for `wake`.
  bool is_awaited = false;
};

TransactionStream::TransactionStream(const ServedDatabase& served, const HttpRequest& request,
                                     BodySource& source, SharedSlots::Slot place,
                                     const boost::asio::any_io_executor& strand,
                                     IntegerStyle integers, std::string key)
    : served_(served),
      request_(request),
      place_(std::move(place)),
      integers_(integers),
      key_(std::move(key)),
      sequence_(random_number() | 1),
      lines_(source),
      waiting_(served.limits.core),
      arrivals_(std::make_shared<Arrivals>(strand)) {
  source.end_on_stop();
}

TransactionStream::~TransactionStream() = default;

// Reads as long as something has arrived, so that the transactions that are sent together are
// committed together. It waits for the client only when every outcome has been sent.
boost::asio::awaitable<BodyStream::Progress> TransactionStream::next(std::string& out) {
  while (true) {
    collect();
    // The core works on these while the outcomes are written.
    begin_waiting();
    append_outcomes(out);
    begin_waiting();
    if (out.size() >= kChunkBytes) co_return Progress::more;
    if (served_.process.stopping && !lines_.is_over()) failure_ = stopping();
    if (served_.is_deleted() && !lines_.is_over()) failure_ = database_gone();
    const bool may_read = has_room() && !lines_.is_over() && failure_.message.empty();
    if (may_read && take_lines()) continue;
    const bool is_idle = pending_.empty() && out.empty();
    if (pending_.empty()) turn_ = nullptr;
    if (may_read && (is_idle || lines_.is_ready())) {
      co_await read();
    } else if (!out.empty()) {
      co_return Progress::more;
    } else if (pending_.empty()) {
      co_return end(out);
    } else {
      co_await wait();
    }
  }
}

std::size_t TransactionStream::most_at_once() const {
  const std::size_t share = served_.limits.core.queue_transactions / served_.limits.http.ingests;
  return std::max<std::size_t>(std::min(window_, share), 1);
}

// A series returns no rows, and is undone if it is slow. So it may be a step ahead of the window.
std::size_t TransactionStream::longest_series() const {
  return std::min(window_ * (1 + kQuickGrowth), kLongestSeries);
}

// The next series is gathered while one is under way.
bool TransactionStream::has_room() {
  if (pending_.empty()) return true;
  if (!turn_)
    turn_ = served_.process.ingests.take(client_name(request_), served_.limits.http.ingests);
  const std::size_t most =
      waiting_.is_gathering() ? longest_series() : std::min(window_, kLongestSeries);
  return turn_ && served_.access.database.keeps_sequences() &&
         pending_.size() < most + waiting_.series().count &&
         pending_bytes_ + pending_.size() * outcome_bytes_ < kMostPendingBytes;
}

// A transaction's time runs while it waits behind the stream's other ones, and so does that of
// other clients. Its results take memory until they are sent.
void TransactionStream::adjust_window(const Pending& done, Deadline now,
                                      std::size_t outcome_bytes) {
  const Deadline::duration took = now - *done.begun_at;
  if (*done.outcome) fastest_ = std::min(fastest_, took);
  const bool is_late =
      took > (done.deadline - *done.begun_at) / 4 || (took - kMostQueueTime) / 4 > fastest_;
  const std::size_t growth = *done.outcome && took < kQuickTime ? kQuickGrowth : 1;
  window_ =
      is_late ? window_ / 2 : std::min(window_ + growth, served_.limits.core.queue_transactions);
  outcome_bytes_ = std::max(outcome_bytes, outcome_bytes_ - outcome_bytes_ / 16);
}

// Decodes the lines that have arrived. Returns false if there is none.
bool TransactionStream::take_lines() {
  bool has_taken = false;
  while (has_room()) {
    const Result<std::optional<std::string_view>> line = lines_.take();
    if (!line) failure_ = line.error();
    if (!line || !*line) break;
    if ((*line)->find_first_not_of(" \t\r") == std::string_view::npos) continue;
    take(**line);
    has_taken = true;
  }
  return has_taken;
}

void TransactionStream::take(std::string_view line) {
  const std::uint64_t number = first_ + pending_.size();
  Pending& pending = pending_.emplace_back(Pending{.line = lines_.number(), .bytes = line.size()});
  pending_bytes_ += line.size();
  if (waiting_.add_alike(number, line, longest_series())) return;
  std::string key = key_.empty() ? "" : key_ + "#" + std::to_string(number);
  Result<TransactionRequest> request =
      decode_line(served_.access, served_.limits.json, line, std::move(key));
  if (!request) {
    pending.outcome = std::make_shared<Result<WriteReceipt>>(fail(request));
    return;
  }
  pending.has_key = request->transaction.key.has_value();
  waiting_.add(number, line, std::move(*request), longest_series());
}

void TransactionStream::begin_waiting() {
  while (waiting_.has_next()) {
    const std::uint64_t number = waiting_.next();
    // After a series, no earlier line is in the core's queue.
    if (number - first_ >= most_at_once() && !pending_[number - first_ - 1].outcome) return;
    if (renaming_ >= first_ && !pending_[renaming_ - first_].outcome) return;
    TransactionRequest request = waiting_.take();
    if (renames_tables(request.transaction)) renaming_ = number;
    const Deadline deadline = deadline_after(request.timeout);
    for (std::size_t i = 0, count = transactions_in(request.transaction); i < count; ++i) {
      Pending& pending = pending_[number + i - first_];
      pending.deadline = deadline;
      pending.begun_at = deadline - request.timeout;
    }
    served_.access.database.write(
        std::move(request.transaction),
        {.deadline = deadline, .context = request_.context, .sequence = sequence_},
        [arrivals = arrivals_, number](Result<WriteReceipt> outcome) {
          bool is_awaited = false;
          {
            const std::lock_guard lock(arrivals->mutex);
            arrivals->outcomes.emplace_back(number, std::move(outcome));
            is_awaited = std::exchange(arrivals->is_awaited, false);
          }
          if (is_awaited) {
            boost::asio::post(arrivals->wake.get_executor(),
                              [arrivals] { arrivals->wake.cancel(); });
          }
        });
  }
}

void TransactionStream::collect() {
  std::vector<std::pair<std::uint64_t, Result<WriteReceipt>>> outcomes;
  {
    const std::lock_guard lock(arrivals_->mutex);
    outcomes.swap(arrivals_->outcomes);
  }
  for (auto& [number, outcome] : outcomes) {
    // It may have been overdue.
    if (number >= first_) settle(number, std::move(outcome));
  }
}

// A series has the number of its first line.
void TransactionStream::settle(std::uint64_t number, Result<WriteReceipt> outcome) {
  const WaitingLines::Numbers series = waiting_.series();
  const bool is_series = series.first == number;
  if (pending_[number - first_].outcome) return;
  if (is_series && !outcome && !holds_for_each(outcome.error())) return waiting_.end_series(true);
  const auto shared = std::make_shared<const Result<WriteReceipt>>(std::move(outcome));
  pending_[number - first_].outcome = shared;
  if (!is_series) return;
  for (std::size_t i = 0; i < series.count; ++i) {
    pending_[number + i - first_].outcome = shared;
    pending_[number + i - first_].in_series = i;
  }
  waiting_.end_series(false);
}

void TransactionStream::append_outcomes(std::string& out) {
  const Deadline now = std::chrono::steady_clock::now();
  while (!pending_.empty() && pending_.front().outcome && out.size() < kChunkBytes) {
    const Pending& pending = pending_.front();
    const std::size_t before = out.size();
    if (*pending.outcome) {
      const WriteReceipt& receipt = **pending.outcome;
      const std::span all(receipt.result.statements);
      append_outcome(out, receipt.index,
                     pending.in_series ? all.subspan(*pending.in_series, 1) : all, integers_);
      ++applied_;
    } else {
      Error error = pending.outcome->error();
      error.line = pending.line;
      if (pending.has_key) doubt_if_retryable(error);
      out += "{\"error\":";
      out += problem_response(error, request_.context.id).body;
      out += '}';
    }
    out += '\n';
    // A line that has not run tells nothing about the others.
    if (pending.begun_at) adjust_window(pending, now, out.size() - before);
    pending_bytes_ -= pending.bytes;
    pending_.pop_front();
    ++first_;
  }
}

boost::asio::awaitable<void> TransactionStream::read() {
  const Result<std::size_t> bytes = co_await lines_.read();
  if (!bytes) {
    failure_ = served_.process.stopping ? stopping() : bytes.error();
    co_return;
  }
  // Tokens, users and rights may have changed meanwhile.
  if (*bytes == 0) co_return;
  const Result<void> permitted =
      co_await check_still_permitted(served_.process.authenticator, request_);
  if (!permitted) failure_ = permitted.error();
}

// Waits for an outcome.
boost::asio::awaitable<void> TransactionStream::wait() {
  {
    const std::lock_guard lock(arrivals_->mutex);
    if (!arrivals_->outcomes.empty()) co_return;
    arrivals_->is_awaited = true;
  }
  const Deadline overdue_at = pending_.front().deadline + kGrace;
  arrivals_->wake.expires_at(overdue_at);
  co_await arrivals_->wake.async_wait(boost::asio::as_tuple(boost::asio::use_awaitable));
  if (std::chrono::steady_clock::now() >= overdue_at) settle(first_, fail(no_response(true)));
}

BodyStream::Progress TransactionStream::end(std::string& out) const {
  const std::uint64_t all = first_ - 1;
  if (!failure_.message.empty()) {
    // It stands where the next transaction's outcome would, and that one may have a key.
    Error error = failure_;
    error.outcome = Outcome::unknown;
    out += "{\"error\":";
    out += problem_response(error, request_.context.id).body;
    out += "}\n";
    return Progress::cut;
  }
  out += "{\"end\":true,\"applied\":";
  append_json_integer(out, applied_);
  out += ",\"failed\":";
  append_json_integer(out, all - applied_);
  out += "}\n";
  return Progress::end;
}

}  // namespace quorate
