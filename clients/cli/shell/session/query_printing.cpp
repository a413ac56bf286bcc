#include "clients/cli/shell/session/query_printing.hpp"

#include <iostream>
#include <optional>

namespace quorate {
namespace {

JsonTree shown_names(const JsonTree& columns) {
  JsonTree names = JsonTree::array();
  for (const JsonTree& name : columns)
    names.push_back(name_before_filling(name.get<std::string>()));
  return names;
}

Result<void> print_whole(ShellSession& session, const std::string& sql, const SqlScan& scan,
                         bool counts_rows) {
  Result<JsonTree> answer = session.server.send("POST", "/v1/query", {{"sql", sql}});
  const bool is_table = is_aligned(session.print.format);
  const std::string advice = is_table ? " The formats csv, json and line have no limit." : "";
  if (!answer && answer.error().code == ErrorCode::result_too_large)
    answer.error().message += advice;
  if (!answer) return fail(answer);
  const bool is_plan = scan.words.size() > 2 && scan.words[1] == "QUERY" && scan.words[2] == "PLAN";
  if (is_plan && is_table) return print_text(session, draw_plan((*answer)["rows"]));
  return print_result(session, *answer, counts_rows);
}

}  // namespace

Result<void> print_query(ShellSession& session, const std::string& sql, const SqlScan& scan,
                         bool counts_rows) {
  if (is_aligned(session.print.format)) return print_whole(session, sql, scan, counts_rows);
  std::optional<ResultPrinter> printer;
  Result<void> streamed = session.server.stream_query(sql, [&](const JsonTree& line) {
    if (line.is_array()) return printer->add(line);
    printer.emplace(session.output, session.print, shown_names(line["columns"]));
    return true;
  });
  if (streamed) return printer->finish();
  Error& error = streamed.error();
  // A server has room for only so many streams, and a witness for none.
  const bool lacks_streams =
      error.code == ErrorCode::overloaded || error.code == ErrorCode::node_unavailable;
  if (!printer && lacks_streams) return print_whole(session, sql, scan, counts_rows);
  if (!printer) return streamed;
  // JSON is left without its end, so that no program takes it for complete.
  if (auto ended = session.output.end_result(); !ended) return ended;
  error.message += " The result is incomplete.";
  return streamed;
}

Result<void> print_result(ShellSession& session, const JsonTree& result, bool counts_rows) {
  ResultPrinter printer(session.output, session.print, shown_names(result["columns"]));
  for (const JsonTree& row : result["rows"]) {
    if (!printer.add(row)) break;
  }
  Result<void> printed = printer.finish();
  if (printed && counts_rows && is_boxed(session.print.format))
    std::cout << rows_text(printer.rows()) << "\n";
  return printed;
}

Result<void> print_text(ShellSession& session, std::string_view text) {
  session.output.write(session.output.is_terminal() ? on_lines(text) : std::string(text));
  return session.output.end_result();
}

}  // namespace quorate
