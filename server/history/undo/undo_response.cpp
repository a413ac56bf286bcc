#include "server/history/undo/undo_response.hpp"

#include <utility>

#include "server/history/change_json.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

// Passes on the reader at each row of the block.
template <typename Visit>
void for_each_listed_row(std::string_view block, const Visit& visit) {
  using Record = HistoryBlockReader::Record;
  HistoryBlockReader reader(block);
  for (Record record = reader.next(); record != Record::end && record != Record::malformed;
       record = reader.next()) {
    if (record == Record::row) visit(reader);
  }
}

void begin_element(std::string& out) {
  if (out.back() != '[') out += ',';
}

void append_conflicts(std::string& out, const UndoReport& report, IntegerStyle integers) {
  out += R"(,"conflicts":[)";
  for (const UndoReport::Conflict& conflict : report.conflicts) {
    for_each_listed_row(conflict.key, [&](HistoryBlockReader& row) {
      begin_element(out);
      append_json_string(out += R"({"table":)", row.table_name());
      append_row_key(out += R"(,"key":)", *row.table(), row.after(), integers);
      append_json_string(out += R"(,"reason":)", conflict.reason);
      append_json_string(out += R"(,"detail":)", conflict.detail);
      out += '}';
    });
  }
  append_json_integer(out += R"(],"conflicts_total":)", report.conflicts_total);
}

void append_undo_changes(std::string& out, const UndoReport& report, IntegerStyle integers) {
  out += R"(,"tables":[)";
  for (const UndoReport::Table& table : report.tables) {
    begin_element(out);
    append_json_string(out += R"({"table":)", table.name);
    append_json_integer(out += R"(,"inserted":)", table.inserted);
    append_json_integer(out += R"(,"updated":)", table.updated);
    append_json_integer(out += R"(,"deleted":)", table.deleted);
    out += '}';
  }
  out += R"(],"changes":[)";
  for_each_listed_row(report.changes, [&](HistoryBlockReader& row) {
    begin_element(out);
    append_change(out, *row.table(), row.before(), row.after(), integers);
  });
  append_json_integer(out += R"(],"changes_total":)", report.changes_total());
}

HttpResponse undo_response(const UndoRequest& undo, const WriteReceipt& receipt,
                           const UndoReport& report) {
  HttpResponse response{.index = receipt.index, .body = R"({"transaction_id":)"};
  std::string& out = response.body;
  if (undo.options.is_dry_run || report.changes_total() == 0) {
    out += "null";
  } else {
    append_json_string(out, receipt.transaction_id);
  }
  append_json_integer(out += R"(,"index":)", receipt.index);
  out += undo.options.is_dry_run ? R"(,"dry_run":true)" : R"(,"dry_run":false)";
  append_transaction_members(out += R"(,"undone":{)",
                             {.id = undo.transaction_id, .user = report.user}, report.index,
                             report.time_us);
  out += '}';
  append_undo_changes(out, report, undo.integers);
  append_conflicts(out, report, undo.integers);
  append_json_strings(out += R"(,"unrecorded_tables":)", report.unrecorded_tables);
  append_json_strings(out += R"(,"stale_tables":)", report.stale_tables);
  append_json_strings(out += R"(,"unverified_tables":)", report.unverified_tables);
  out += '}';
  return response;
}

HttpResponse undo_refusal(const std::string& detail, const UndoReport& report,
                          IntegerStyle integers, std::string_view request_id) {
  std::string members;
  append_conflicts(members, report, integers);
  return problem_response(HttpProblem::undo_conflict, detail, request_id, Outcome::not_applied,
                          members);
}

std::string conflicts_detail(std::uint64_t rows) {
  return std::to_string(rows) + (rows == 1 ? " row" : " rows") +
         " cannot be put back, so nothing was changed. To undo the rest, skip the conflicts.";
}

Error explained(Error error) {
  error.statement.reset();
  if (error.code == ErrorCode::statement_timeout) {
    error.message =
        "The undo ran longer than its time limit. For a user who may write to all tables, only "
        "timeout_ms and their own statement time limit it.";
  }
  return error;
}

}  // namespace

// A transaction that fails has no result, so a dry run follows to name the conflicts. They may be
// gone by then.
HandlerResult answer_undo(UndoRequest undo, UndoAttempt attempt, std::string request_id) {
  constexpr int kMostUndoAttempts = 3;
  for (int attempts = 0; attempts < kMostUndoAttempts; ++attempts) {
    Result<WriteReceipt> receipt = co_await attempt(undo.options);
    const bool has_conflicts = !receipt && receipt.error().code == ErrorCode::version_conflict;
    if (has_conflicts) {
      const UndoOptions dry_run{.is_dry_run = true, .trusts_keys = undo.options.trusts_keys};
      receipt = co_await attempt(dry_run);
    }
    if (!receipt && receipt.error().code == ErrorCode::precondition_failed)
      co_return undo_refusal(receipt.error().message, {}, undo.integers, request_id);
    if (!receipt) co_return fail(explained(std::move(receipt.error())));
    const std::optional<UndoReport> report = undo_report_in(receipt->result);
    if (!report)
      co_return fail(ErrorCode::internal, "The undo has returned no report.", Outcome::unknown);
    if (!has_conflicts) co_return undo_response(undo, *receipt, *report);
    if (const std::uint64_t rows = report->conflicts_total; rows != 0)
      co_return undo_refusal(conflicts_detail(rows), *report, undo.integers, request_id);
  }
  co_return undo_refusal("Others keep changing these rows, so nothing was changed.", {},
                         undo.integers, request_id);
}

}  // namespace quorate
