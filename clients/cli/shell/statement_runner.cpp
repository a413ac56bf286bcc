#include "clients/cli/shell/statement_runner.hpp"

#include <algorithm>
#include <iomanip>
#include <iostream>
#include <utility>

#include "base/util/error_reason.hpp"
#include "clients/cli/shell/files/dump_input.hpp"
#include "clients/cli/shell/session/destruction_question.hpp"
#include "clients/cli/shell/session/query_printing.hpp"
#include "clients/cli/terminal/terminal.hpp"

namespace quorate {
namespace {

bool is_one_of(const std::string& word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

}  // namespace

std::string StatementRunner::with_counters(const std::string& text, const SqlScan& scan) {
  if (session_.dialect != SqlDialect::sqlite) return text;
  if (!transaction_) return session_.counters.fill_in(text).value_or(text);
  SessionCounters& counters = transaction_->counters;
  std::string filled = counters.fill_in(text).value_or(text);
  if (inserts_rows(scan.verb)) counters.last_insert_id.reset();
  if (changes_rows(scan.verb)) counters.changes.reset();
  return filled;
}

Result<void> StatementRunner::run(const std::string& typed, const SqlScan& scan,
                                  std::size_t& line) {
  const std::string text = with_counters(typed, scan);
  const std::string sql = text.substr(scan.begin);
  began_ = std::chrono::steady_clock::now();
  const std::string first = scan.words.empty() ? "" : scan.words.front();
  if (transaction_ && is_interactive_) return run_in_transaction(sql, scan);
  if (transaction_) return add_to_script(text, scan, line);
  if (is_one_of(first, {"BEGIN", "START"})) {
    // The server tells a dump by these words.
    const bool is_spelled_out = scan.words == std::vector<std::string>{"BEGIN", "TRANSACTION"};
    transaction_ = {.script = is_spelled_out ? "BEGIN TRANSACTION;" : "",
                    .first_line = line,
                    .counters = session_.counters};
    return {};
  }
  if (is_one_of(first, {"COMMIT", "END", "ROLLBACK"}))
    return fail(ErrorCode::sql_error, "There is no transaction to end.");
  const bool is_read =
      is_one_of(scan.verb, {"SELECT", "VALUES", "EXPLAIN", "PRAGMA", "SHOW", "TABLE"});
  return is_read ? read(sql, scan) : write(sql, scan);
}

Result<void> StatementRunner::finish() {
  if (!std::exchange(transaction_, std::nullopt)) return {};
  return fail(ErrorCode::sql_error,
              "There was no COMMIT, so nothing of the transaction was applied.");
}

Result<void> StatementRunner::read(const std::string& sql, const SqlScan& scan) {
  Result<void> printed = print_query(session_, sql, scan, is_interactive_);
  if (!printed && printed.error().code == ErrorCode::forbidden_sql) return write(sql, scan);
  if (printed) show_time();
  return printed;
}

Result<void> StatementRunner::write(const std::string& sql, const SqlScan& scan) {
  const std::optional<DestructiveSql> destructive =
      is_interactive_ ? find_destruction(sql, scan, session_.dialect) : std::nullopt;
  if (destructive) {
    if (!confirm_destruction(session_, *destructive))
      return fail(ErrorCode::sql_error, "Nothing was changed.");
    began_ = std::chrono::steady_clock::now();
  }
  const JsonTree body = {{"statements", {{{"sql", sql}, {"allow_no_rows", true}}}}};
  return show(session_.server.send_once("/v1/transactions", body), scan.verb);
}

Result<void> StatementRunner::add_to_script(const std::string& text, const SqlScan& scan,
                                            std::size_t& line) {
  if (is_rollback(scan)) {
    transaction_.reset();
    return {};
  }
  transaction_->script += text;
  if (!is_commit(scan)) return {};
  const Transaction ended = *std::exchange(transaction_, std::nullopt);
  // Its results tell the last id, but not which statement has changed how many rows.
  session_.counters.changes = ended.counters.changes;
  Result<JsonTree> answer = JsonTree{{"results", JsonTree::array()}};
  if (!is_long_dump(ended.script, session_.dialect)) {
    answer = session_.server.send_script("/v1/scripts", ended.script);
  } else if (auto loaded = load_dump(session_.server, ended.script); !loaded) {
    answer = fail(loaded);
  } else {
    session_.counters = ended.counters;
  }
  // The server counts the lines from BEGIN.
  if (const auto failed = answer ? std::nullopt : take_line(answer.error()))
    line = ended.first_line + *failed - 1;
  return show(answer);
}

Result<void> StatementRunner::run_in_transaction(const std::string& sql, const SqlScan& scan) {
  const std::string path = "/v1/transactions/interactive";
  if (is_rollback(scan)) {
    // Only there it holds locks.
    if (session_.dialect == SqlDialect::postgres && !transaction_->state.is_null()) {
      const JsonTree end = {{"state", transaction_->state}, {"rollback", true}};
      if (auto ended = session_.server.send("POST", path, end); !ended) return fail(ended);
    }
    transaction_.reset();
    std::cout << "rolled back\n";
    return {};
  }
  const bool commits = is_commit(scan);
  JsonTree body = JsonTree::object();
  // People type too slowly to keep others waiting.
  if (transaction_->state.is_null())
    body["concurrent"] = true;
  else
    body["state"] = transaction_->state;
  if (commits)
    body["commit"] = true;
  else
    body["statements"] = {{{"sql", sql}, {"allow_no_rows", true}}};
  Result<JsonTree> answer;
  if (!commits || !transaction_->state.is_null()) answer = session_.server.send("POST", path, body);
  if (!answer && answer.error().code == ErrorCode::version_conflict) {
    transaction_.reset();
    return fail(ErrorCode::version_conflict,
                "Serialization conflict: data that this transaction read has changed. Nothing was "
                "applied. Retry it.");
  }
  if (commits) transaction_.reset();
  if (!answer) {
    Error& error = answer.error();
    if (!commits)
      error.message += "\nThe transaction goes on without this statement.";
    else if (error.outcome == Outcome::not_applied)
      error.message += " Nothing of the transaction was applied.";
    else
      error.message += " The transaction may have been applied.";
    return fail(answer);
  }
  if (commits) {
    std::cout << "committed\n";
    return {};
  }
  transaction_->state = (*answer)["state"];
  return show(answer, scan.verb);
}

// Shows what each statement has returned.
Result<void> StatementRunner::show(const Result<JsonTree>& answer, const std::string& verb) {
  if (!answer) return fail(answer);
  const bool tells_changes = is_interactive_ || terminal_width() != 0;
  for (const JsonTree& result : (*answer)["results"]) {
    session_.counters.note(verb, result.value("last_insert_id", std::int64_t{0}),
                           result.value("rows_affected", std::int64_t{0}));
    if (result.contains("columns")) {
      if (auto printed = print_result(session_, result, is_interactive_); !printed) return printed;
    } else if (const auto rows = result.value("rows_affected", std::size_t{0});
               tells_changes && (rows != 0 || changes_rows(verb))) {
      std::cout << rows_text(rows) << " changed";
      if (answer->contains("index")) std::cout << ", index " << (*answer)["index"];
      std::cout << "\n";
    }
  }
  show_time();
  return {};
}

void StatementRunner::show_time() const {
  std::cout.flush();
  if (!session_.has_timer) return;
  const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began_;
  std::cout << std::fixed << std::setprecision(1) << took.count() << " ms" << std::endl;
}

}  // namespace quorate
