#include "server/api/transactions/open_transaction.hpp"

#include <algorithm>
#include <chrono>

#include "core/sql/sql_words.hpp"
#include "core/util/random_number.hpp"
#include "core/util/unix_time.hpp"
#include "core/wire/chunk_compression.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/json/base64.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

const std::string kKeyPrefix = "interactive-";
constexpr std::size_t kMaxBytes = 16UL * 1024 * 1024;
// What the client sends back decides what 'now' means, so it must not be long ago.
constexpr std::chrono::minutes kLongest{10};
constexpr std::int64_t kClockSkewMs = 60'000;

Repetition new_repetition() {
  return {.clock_ms = unix_ms(), .seed = random_number()};
}

}  // namespace

void OpenTransaction::begin() {
  statements_.clear();
  may_be_committed_ = false;
  id_ = to_string(Digest{.high = random_number(), .low = random_number()});
}

awaitable<Result<WriteReceipt>> OpenTransaction::run(std::vector<Statement> more) {
  for (Statement& statement : more) statement.repetition = new_repetition();
  Result<WriteReceipt> receipt = co_await write(more, false);
  for (std::size_t i = 0; receipt && i < more.size(); ++i) {
    const std::size_t before = receipt->result.statements.size() - more.size();
    more[i].repetition->answer = answer_digest(receipt->result.statements[before + i]);
    statements_.push_back(std::move(more[i]));
  }
  co_return receipt;
}

awaitable<Result<WriteReceipt>> OpenTransaction::preview(Statement statement) {
  statement.repetition = new_repetition();
  std::vector<Statement> more;
  more.push_back(std::move(statement));
  return write(std::move(more), false);
}

awaitable<Result<WriteReceipt>> OpenTransaction::commit(std::vector<Statement> more) {
  may_be_committed_ = true;
  return write(std::move(more), true);
}

// A commit has its id as the key, which another transaction can take.
awaitable<Result<void>> OpenTransaction::roll_back() {
  if (!may_be_committed_ || !may_change_data()) co_return Result<void>();
  Transaction nothing;
  nothing.statements.push_back({.sql = "SELECT 1"});
  // It belongs to this transaction, so it need not wait for it. See QueueLoan.
  nothing.statements.front().repetition = statements_.front().repetition;
  nothing.statements.front().repetition->has_failed = false;
  nothing.statements.front().repetition->answer =
      answer_digest(StatementResult{.columns = {"1"}, .rows = {{std::int64_t{1}}}});
  give_key(nothing, kKeyPrefix + id_, services_.limits);
  const Result<WriteReceipt> taken = co_await write(std::move(nothing));
  if (taken) co_return Result<void>();
  if (taken.error().code == ErrorCode::idempotency_key_reused)
    co_return fail(ErrorCode::sql_error, "cannot rollback - the transaction is committed");
  co_return fail(taken);
}

bool OpenTransaction::may_change_data() const {
  return std::ranges::any_of(statements_, [](const Statement& statement) {
    const std::string verb = scan_sql(statement.sql).verb;
    return verb != "SELECT" && verb != "VALUES" && verb != "PRAGMA" && verb != "EXPLAIN";
  });
}

awaitable<Result<WriteReceipt>> OpenTransaction::write(std::vector<Statement> more, bool is_last) {
  const std::size_t limit = services_.limits.statements_per_transaction;
  if (statements_.size() + more.size() > limit) {
    co_return fail(ErrorCode::limit_exceeded,
                   "A transaction has at most " + std::to_string(limit) + " statements.");
  }
  Transaction transaction{.checks_references_at_end = checks_references_at_end};
  transaction.statements = statements_;
  transaction.statements.insert(transaction.statements.end(), std::make_move_iterator(more.begin()),
                                std::make_move_iterator(more.end()));
  if (is_last) give_key(transaction, kKeyPrefix + id_, services_.limits);
  co_return co_await write(std::move(transaction));
}

awaitable<Result<WriteReceipt>> OpenTransaction::write(Transaction transaction) {
  return write_transaction(services_, std::move(transaction),
                           {.deadline = deadline_, .context = request_.context});
}

void OpenTransaction::add_failed(Statement statement, const Error& error) {
  if (error.code != ErrorCode::sql_error && error.code != ErrorCode::constraint_failed) return;
  if (!statement.repetition) statement.repetition = new_repetition();
  statement.repetition->answer = answer_digest(std::unexpected(error));
  statement.repetition->has_failed = true;
  statements_.push_back(std::move(statement));
}

void OpenTransaction::put(Encoder& out) const {
  out.put(std::string_view(id_));
  out.put(static_cast<std::uint8_t>(checks_references_at_end));
  quorate::put(out, statements_);
}

Result<void> OpenTransaction::get(Decoder& in) {
  id_ = in.get_string();
  may_be_committed_ = true;
  checks_references_at_end = in.get_bool();
  statements_ = get_statements(in);
  const std::int64_t now = unix_ms();
  for (const Statement& statement : statements_) {
    const std::optional<Repetition>& repetition = statement.repetition;
    if (!repetition || !repetition->answer || repetition->clock_ms > now + kClockSkewMs)
      in.refuse();
    if (repetition && repetition->clock_ms < now - std::chrono::milliseconds(kLongest).count())
      return fail(ErrorCode::malformed_request, "The transaction began more than 10 minutes ago.");
  }
  return {};
}

Result<std::string> to_token(const std::string& state) {
  if (state.size() > kMaxBytes) {
    return fail(ErrorCode::limit_exceeded,
                "A transaction over several requests has at most 16 MiB. Send it as one batch.");
  }
  const std::optional<std::string> smaller = compress_chunk(state);
  std::string text;
  append_base64(text, (smaller ? 'z' : 'p') + smaller.value_or(state));
  return text;
}

Result<std::string> from_token(std::string_view token) {
  const std::optional<std::string> bytes = decode_base64(token);
  if (bytes && bytes->starts_with('p')) return bytes->substr(1);
  if (bytes && bytes->starts_with('z')) {
    if (auto larger = decompress_chunk(bytes->substr(1), kMaxBytes)) return larger;
  }
  return fail(ErrorCode::malformed_request,
              "The transaction's state must be sent back exactly as the last response had it.");
}

}  // namespace quorate
