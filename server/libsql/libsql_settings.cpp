// What a libSQL stream keeps as a connection to a file does: its PRAGMAs and its last row id.
#include <algorithm>
#include <iterator>

#include "server/libsql/libsql_stream.hpp"

namespace quorate {

using boost::asio::awaitable;

namespace {

bool has_do_update(std::string_view sql) {
  SqlLexer lexer(sql);
  bool follows_do = false;
  while (const SqlToken token = lexer.next()) {
    if (follows_do && token.is("UPDATE")) return true;
    follows_do = token.is("DO");
  }
  return false;
}

}  // namespace

// SQLite ignores foreign_keys within a transaction. Tools that send OFF there count on its default,
// which is off, so here it holds until the transaction ends or sends ON.
LibsqlAnswer LibsqlStream::use_pragma(const PragmaUse& use) {
  const bool is_about_keys = use.pragma == StreamPragma::foreign_keys;
  const bool is_off_for_stream = is_about_keys && transaction_.checks_references_at_end;
  if (!use.value) {
    const bool is_on = !is_off_for_stream && pragmas_.is_on(use.pragma);
    return {.columns = {std::string(use.name)}, .rows = {{std::int64_t{is_on ? 1 : 0}}}};
  }
  if (is_about_keys && !is_in_transaction_) {
    transaction_.checks_references_at_end = !*use.value;
  } else if (!is_off_for_stream && access_.dialect == SqlDialect::sqlite) {
    pragmas_.set(use.pragma, *use.value);
  }
  note_orphans();
  return {};
}

void LibsqlStream::note_orphans() {
  transaction_.keeps_orphans =
      transaction_.checks_references_at_end || pragmas_.has_sent_foreign_keys();
}

awaitable<Result<void>> LibsqlStream::send_pragmas() {
  std::vector<Statement> unsent = pragmas_.unsent();
  if (unsent.empty()) co_return Result<void>();
  const Result<WriteReceipt> receipt = co_await transaction_.attempt(std::move(unsent));
  if (!receipt) {
    note_break(receipt.error());
    co_return fail(receipt);
  }
  pragmas_.note_sent();
  note_orphans();
  co_return Result<void>();
}

awaitable<Result<WriteReceipt>> LibsqlStream::write_with_pragmas(
    std::vector<Statement> statements) {
  std::vector<Statement> all = pragmas_.before(statements);
  const std::size_t added = all.size();
  std::ranges::move(statements, std::back_inserter(all));
  Result<WriteReceipt> receipt = co_await write(std::move(all));
  if (receipt) {
    std::vector<StatementResult>& results = receipt->result.statements;
    results.erase(results.begin(),
                  results.begin() + static_cast<std::ptrdiff_t>(std::min(added, results.size())));
  } else if (std::optional<std::size_t>& failed = receipt.error().statement) {
    *failed -= std::min(added, *failed);
  }
  co_return receipt;
}

// An upsert that updates, or an INSERT that is ignored, leaves the last row id as it was. Any other
// INSERT reports none: its row has the id 0, or no id at all.
void LibsqlStream::note_write(LibsqlAnswer& answer, std::string_view sql) {
  const std::string verb = read_sql(sql).verb;
  counters_.note(verb, answer.last_insert_id, answer.rows_affected);
  if (answer.last_insert_id != 0 || access_.dialect != SqlDialect::sqlite) return;
  answer.is_insert = inserts_rows(verb) && (answer.rows_affected == 0 || has_do_update(sql));
  if (answer.is_insert) answer.last_insert_id = counters_.last_insert_id.value_or(0);
}

}  // namespace quorate
