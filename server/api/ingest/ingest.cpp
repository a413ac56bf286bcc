#include "server/api/ingest/ingest.hpp"

#include <algorithm>
#include <boost/asio/this_coro.hpp>

#include "base/util/quoting.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/pending_result.hpp"
#include "server/http/problem.hpp"

namespace quorate {

Ingest::Ingest(const DatabaseAccess& access, Authenticator& authenticator,
               const HttpRequest& request, IngestOptions options, std::string key,
               std::unique_ptr<IngestReader> reader, NewTable created)
    : access_(access),
      authenticator_(authenticator),
      request_(request),
      options_(std::move(options)),
      key_(std::move(key)),
      reader_(std::move(reader)),
      create_table_(std::move(created.sql)),
      new_columns_(std::move(created.columns)) {}

// The client has gone, so nobody waits for the outcome.
Ingest::~Ingest() {
  if (!must_undo_) return;
  WriteOptions options{.deadline = deadline_after(options_.timeout), .context = request_.context};
  options.context.is_abandoned = nullptr;
  access_.database.write(take_undoing(), std::move(options), [](const Result<WriteReceipt>&) {});
}

Transaction Ingest::take_undoing() {
  must_undo_ = false;
  return {.statements = {{.sql = "DROP TABLE " + quoted_name(options_.table)}}};
}

boost::asio::awaitable<Result<std::optional<WriteReceipt>>> Ingest::step() {
  Result<std::optional<WriteReceipt>> done = co_await commit_next();
  if (done && !*done) must_undo_ = false;
  if (done || !options_.is_csv || transactions_ == 0) co_return done;
  Error& error = done.error();
  if (!error.message.ends_with('.')) error.message += '.';
  if (must_undo_) {
    WriteOptions options{.deadline = deadline_after(options_.timeout), .context = request_.context};
    options.context.is_abandoned = nullptr;
    const Result<WriteReceipt> dropped =
        co_await write_transaction(access_.database, take_undoing(), std::move(options));
    if (dropped) {
      rows_ = 0;
      error.outcome = Outcome::not_applied;
      error.message += " The new table was dropped, so nothing was imported.";
      co_return done;
    }
  }
  const std::string done_rows = std::to_string(options_.csv.skip_rows.value_or(0) + rows_);
  error.message += " The first " + done_rows + " rows are committed.";
  if (!key_.empty())
    error.message += " To continue, send the file with the same Idempotency-Key.";
  else if (error.outcome == Outcome::not_applied)
    error.message += " To continue, send the file with skip_rows=" + done_rows + ".";
  co_return done;
}

boost::asio::awaitable<Result<std::optional<WriteReceipt>>> Ingest::commit_next() {
  while (!look()) co_await read();
  if (failure_) {
    Error error = *failure_;
    // The upload was cut off, but may have got further before.
    if (!error.line) error.outcome = outcome_unseen(request_);
    co_return fail(std::move(error));
  }
  // A header alone makes a table.
  if (!chunk_ && !create_table_.empty()) chunk_.emplace();
  if (!chunk_) co_return std::nullopt;
  Result<WriteReceipt> receipt = co_await decide(std::move(*std::exchange(chunk_, std::nullopt)));
  if (receipt) co_return std::move(*receipt);
  if (!key_.empty()) doubt_if_retryable(receipt.error());
  co_return fail(receipt);
}

// Takes the next chunk from the input read so far. Returns true if the next step is known: a chunk,
// a failure or the end.
bool Ingest::look() {
  if (chunk_ || failure_) return true;
  auto taken = reader_->take();
  if (taken) {
    chunk_ = std::move(*taken);
  } else {
    failure_ = std::move(taken.error());
  }
  return chunk_ || failure_ || reader_->is_over();
}

boost::asio::awaitable<void> Ingest::read() {
  auto read = co_await reader_->read();
  if (!read) failure_ = std::move(read.error());
}

boost::asio::awaitable<Result<WriteReceipt>> Ingest::decide(IngestChunk chunk) {
  if (auto permitted = co_await check_still_permitted(authenticator_, request_); !permitted) {
    permitted.error().outcome = outcome_unseen(request_);
    co_return fail(permitted);
  }
  Transaction transaction = transaction_of(chunk);
  const Deadline deadline = deadline_after(options_.timeout);
  auto start = [this, &transaction, deadline](Database::Callback<WriteReceipt> done) {
    access_.database.write(std::move(transaction),
                           {.deadline = deadline, .context = request_.context}, std::move(done));
  };
  PendingResult<WriteReceipt> write(co_await boost::asio::this_coro::executor, deadline,
                                    std::move(start));
  // Reads ahead only what has already arrived: the client may be waiting for this transaction's
  // result before it sends more.
  while (!look() && !write.is_done() && reader_->is_ready()) co_await read();
  Result<WriteReceipt> receipt = co_await write.wait();
  if (!receipt) {
    name_failed_line(chunk, receipt.error());
    co_return fail(receipt);
  }
  count_committed(chunk, receipt->result);
  if (!std::exchange(create_table_, {}).empty()) must_undo_ = key_.empty();
  co_return std::move(*receipt);
}

void Ingest::name_failed_line(const IngestChunk& chunk, Error& error) const {
  const std::size_t first = create_table_.empty() ? 0 : 1;
  const std::size_t place = std::max(error.statement.value_or(0), first) - first;
  if (place >= chunk.size()) return;
  const RowBatch& batch = chunk[place].batch;
  // No single row is at fault, so the message names none.
  if (!batch.name_failed_line(error)) error.line = batch.lines.front();
}

void Ingest::count_committed(const IngestChunk& chunk, const TransactionResult& result) {
  const std::size_t first = create_table_.empty() ? 0 : 1;
  for (std::size_t i = 0; i < chunk.size(); ++i) {
    const std::uint64_t rows = chunk[i].batch.lines.size();
    rows_ += rows;
    if (options_.table.empty() || first + i >= result.statements.size()) continue;
    ignored_ += rows - std::min<std::uint64_t>(rows, result.statements[first + i].rows_affected);
  }
  ++transactions_;
}

Transaction Ingest::transaction_of(const IngestChunk& chunk) const {
  Transaction transaction{.statements = {}, .mode = options_.mode};
  if (!create_table_.empty()) transaction.statements.push_back({.sql = create_table_});
  for (const IngestStatement& each : chunk) {
    transaction.statements.push_back({.sql = each.sql,
                                      .rows = each.batch.rows,
                                      .allow_no_rows = options_.statement.allow_no_rows});
  }
  if (key_.empty()) return transaction;
  give_key(transaction, key_ + "#" + std::to_string(transactions_ + 1), access_.limits);
  return transaction;
}

std::string Ingest::end_members() const {
  const std::optional<std::vector<std::string>> notes = reader_->notes();
  if (!notes) return {};
  std::string members = ",\"ignored\":";
  append_json_integer(members, ignored_);
  append_json_strings(members += ",\"notes\":", *notes);
  if (!new_columns_.empty()) append_json_strings(members += ",\"columns\":", new_columns_);
  return members;
}

std::string Ingest::problem_members() const {
  std::string members = ",\"rows\":";
  append_json_integer(members, rows_);
  return members;
}

}  // namespace quorate
