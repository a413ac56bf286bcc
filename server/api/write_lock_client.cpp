#include "server/api/write_lock_client.hpp"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/util/error_reason.hpp"
#include "base/util/random_number.hpp"
#include "base/util/unix_time.hpp"
#include "core/data/write_lock_steps.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr int kMostLockAttempts = 3;

LockStep lock_step_for(const Transaction& step, const WriteLockClient::State& state) {
  if (state.id == 0) return {};
  if (state.progress) return LockStep::continuation(state.id, *state.progress);
  // The commit of a transaction without statements has nothing to open.
  return step.statements.empty() ? LockStep::release(state.id) : LockStep::opening(state.id);
}

}  // namespace

Repetition new_repetition() {
  return {.clock_ms = unix_ms(), .seed = random_number()};
}

Result<WriteReceipt> of_last(Result<WriteReceipt> receipt, std::size_t earlier, std::size_t last) {
  if (receipt) {
    std::vector<StatementResult>& results = receipt->result.statements;
    const std::size_t count = std::min(last, results.size());
    results.erase(results.begin(), results.end() - static_cast<std::ptrdiff_t>(count));
    return receipt;
  }
  std::optional<std::size_t>& failed = receipt.error().statement;
  failed = failed && *failed >= earlier ? std::optional(*failed - earlier) : std::nullopt;
  return receipt;
}

void WriteLockClient::reset(const State& state) {
  state_ = state;
  attempts_ = 1;
}

void WriteLockClient::continue_from(const Digest& progress) {
  if (is_requested()) state_.progress = progress;
}

void WriteLockClient::forget() {
  state_.id = 0;
  state_.progress.reset();
}

void WriteLockClient::release() {
  if (is_requested()) send_release([](const Result<WriteReceipt>&) {});
  forget();
}

// Nothing is committed, whatever the response is.
awaitable<void> WriteLockClient::roll_back(Deadline deadline) {
  auto start = [this](Database::Callback<WriteReceipt> done) { send_release(std::move(done)); };
  if (is_requested()) std::ignore = co_await await_result<WriteReceipt>(deadline, std::move(start));
  forget();
}

void WriteLockClient::send_release(Database::Callback<WriteReceipt> done) {
  WriteOptions options{.deadline = deadline_after(limits_.default_timeout), .context = context_};
  // Others wait for it, also if the client has left.
  options.context.is_abandoned.reset();
  database_.write({.lock = LockStep::release(state_.id)}, std::move(options), std::move(done));
}

awaitable<Result<WriteReceipt>> WriteLockClient::send(Transaction step, Deadline deadline,
                                                      std::size_t replayed) {
  step.lock = lock_step_for(step, state_);
  const std::size_t earlier = first_number(step) + replayed;
  const std::size_t fresh = step.statements.size() - replayed;
  auto start = [&](Database::Callback<WriteReceipt> done) {
    database_.write(std::move(step), {.deadline = deadline, .context = context_}, std::move(done));
  };
  Result<WriteReceipt> receipt = co_await await_result<WriteReceipt>(deadline, std::move(start));
  if (!receipt && must_reopen(receipt.error())) {
    reopen();
    if (receipt.error().reason == ErrorReason::lock_lost && state_.losses < kMostLosses)
      ++state_.losses;
  }
  co_return of_last(std::move(receipt), earlier, fresh);
}

awaitable<Result<WriteReceipt>> WriteLockClient::try_step(Transaction step, Deadline deadline) {
  request_if_necessary();
  step.statements.back().repetition = new_repetition();
  // The progress needs only the repetitions, and the statements may be large.
  Transaction sent{.statements = std::vector<Statement>(step.statements.size())};
  for (std::size_t i = 0; i < step.statements.size(); ++i)
    sent.statements[i].repetition = step.statements[i].repetition;
  Result<WriteReceipt> receipt = co_await send(std::move(step), deadline);
  if (!receipt) co_return receipt;
  Digest progress = state_.progress.value_or(Digest{});
  for (const Repetition& answered : answers_of(sent, receipt->result))
    progress = progress_after(progress, answered);
  continue_from(progress);
  co_return receipt;
}

awaitable<Result<WriteReceipt>> WriteLockClient::commit(Transaction step, Deadline deadline) {
  request_if_necessary();
  return send(std::move(step), deadline);
}

void WriteLockClient::request_if_necessary() {
  if (!is_requested()) request(random_number() | 1U);
}

bool WriteLockClient::start_over(Error& error) {
  if (!must_reopen(error)) return false;
  if (attempts_ < kMostLockAttempts) {
    ++attempts_;
    forget();
    return true;
  }
  error = {.code = ErrorCode::node_unavailable,
           .message = "The script was interrupted " + std::to_string(kMostLockAttempts) +
                      " times, by a change of leader or by others who waited to write."};
  return false;
}

}  // namespace quorate
