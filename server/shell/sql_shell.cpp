#include "server/shell/sql_shell.hpp"

#include <algorithm>
#include <fstream>
#include <iomanip>
#include <sstream>

#include "server/shell/cluster_table.hpp"
#include "server/shell/csv_import.hpp"
#include "server/shell/text_table.hpp"

namespace quorate {
namespace {

constexpr const char* kSchema =
    "SELECT sql || ';' FROM sqlite_schema WHERE sql IS NOT NULL AND name NOT LIKE 'sqlite\\_%' "
    "ESCAPE '\\' "
    "AND name NOT LIKE '\\_cluster\\_%' ESCAPE '\\' AND (?1 = '' OR tbl_name = ?1) ORDER BY rowid";

bool is_one_of(const std::string& word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

std::string trimmed(std::string_view text) {
  const std::size_t begin = text.find_first_not_of(" \t\r\n");
  if (begin == std::string_view::npos) return {};
  return std::string(text.substr(begin, text.find_last_not_of(" \t\r\n;") + 1 - begin));
}

std::string rows_text(std::size_t rows) {
  return std::to_string(rows) + (rows == 1 ? " row" : " rows");
}

}  // namespace

const std::vector<SqlShell::Command>& SqlShell::commands() {
  using Arguments = std::vector<std::string>;
  static const std::vector<Command> all{
      {".tables", "", "List the tables and views",
       [](SqlShell& shell, const Arguments&) { return shell.show_tables(); }},
      {".schema", "[TABLE]", "Show how tables are defined",
       [](SqlShell& shell, const Arguments& given) {
         return shell.show_schema(given.empty() ? "" : given[0]);
       }},
      {".import", "FILE TABLE", "Insert a CSV file with a header; create the table if needed",
       [](SqlShell& shell, const Arguments& given) { return shell.import_file(given); }},
      {".read", "FILE", "Run the SQL in a file",
       [](SqlShell& shell, const Arguments& given) {
         if (given.size() != 1) return shell.fail_with("Usage: .read FILE");
         return shell.read_file(given[0]);
       }},
      {".mode", "table|csv|json", "Choose how results are printed",
       [](SqlShell& shell, const Arguments& given) {
         const auto format = parse_result_format(given.size() == 1 ? given[0] : "");
         if (!format) return shell.fail_with("Usage: .mode table|csv|json");
         shell.printer.format = *format;
         return true;
       }},
      {".timer", "on|off", "Show how long each statement took",
       [](SqlShell& shell, const Arguments& given) {
         if (given.size() != 1 || !is_one_of(given[0], {"on", "off"}))
           return shell.fail_with("Usage: .timer on|off");
         shell.has_timer_ = given[0] == "on";
         return true;
       }},
      {".status", "", "Show the nodes of the cluster",
       [](SqlShell& shell, const Arguments&) {
         const Result<JsonTree> cluster = shell.server_.send("GET", "/v1/cluster");
         if (!cluster) return shell.fail_with(cluster.error().message);
         shell.out_ << draw_cluster(*cluster, shell.printer.width);
         return true;
       }},
      {".help", "", "Show these commands",
       [](SqlShell& shell, const Arguments&) {
         for (const Command& each : commands()) {
           shell.out_ << std::left << std::setw(24) << each.name + " " + each.arguments << each.help
                      << "\n";
         }
         shell.out_ << "Everything else is SQL, and ends with a semicolon.\n";
         return true;
       }},
      {".quit", "", "Leave (or Ctrl-D)", [](SqlShell& shell, const Arguments&) {
         shell.has_ended_ = true;
         return true;
       }}};
  return all;
}

SqlShell::SqlShell(ApiClient& server, SqlDialect dialect, std::ostream& out, std::ostream& errors,
                   bool is_interactive)
    : printer(out),
      server_(server),
      dialect_(dialect),
      out_(out),
      errors_(errors),
      is_interactive_(is_interactive) {}

std::string SqlShell::prompt() const {
  if (!text_.empty()) return "     ...> ";
  return transaction_ ? "quorate*> " : "quorate> ";
}

bool SqlShell::take_line(std::string_view line) {
  ++line_;
  if (line.starts_with('.') && trimmed(text_).empty()) return run_command(trimmed(line));
  text_.append(line).append("\n");
  // Only a semicolon ends a statement, so long ones are not read again with each line.
  while (line.contains(';')) {
    const SqlScan scan = scan_sql(text_, dialect_);
    if (!scan.is_ended) break;
    const std::string text = text_.substr(0, scan.end);
    text_.erase(0, scan.end);
    if (run_statement(text, scan)) continue;
    text_.clear();
    return false;
  }
  // A script counts its lines.
  const bool is_in_script = transaction_ && !is_interactive_;
  if (trimmed(text_).empty() && !is_in_script) text_.clear();
  return true;
}

bool SqlShell::finish() {
  const std::string text = std::exchange(text_, "");
  const SqlScan scan = scan_sql(text, dialect_);
  if (scan.has_statement && !run_statement(text, scan)) return false;
  if (!transaction_) return true;
  transaction_.reset();
  return fail_with("There was no COMMIT, so nothing of the transaction was applied.");
}

bool SqlShell::fail_with(const std::string& message) {
  if (is_interactive_)
    errors_ << on_one_line(message) << "\n";
  else
    errors_ << "quorate: line " << line_ << ": " << on_one_line(message) << "\n";
  return false;
}

bool SqlShell::run_command(const std::string& line) {
  std::istringstream words(line);
  std::string name;
  words >> name;
  std::vector<std::string> arguments;
  for (std::string word; words >> std::quoted(word);) arguments.push_back(word);
  const auto command = std::ranges::find(commands(), name, &Command::name);
  if (command == commands().end()) return fail_with("There is no command " + name + ". See .help.");
  return command->run(*this, arguments);
}

bool SqlShell::run_statement(const std::string& text, const SqlScan& scan) {
  const std::string sql = text.substr(scan.begin);
  began_ = std::chrono::steady_clock::now();
  const std::string first = scan.words.empty() ? "" : scan.words.front();
  if (is_one_of(first, {"CREATE", "ALTER", "DROP"})) names_.clear();
  if (transaction_ && is_interactive_) return run_in_transaction(sql, scan);
  if (transaction_) return add_to_script(text, scan);
  if (is_one_of(first, {"BEGIN", "START"})) {
    transaction_ = {.first_line = line_};
    return true;
  }
  if (is_one_of(first, {"COMMIT", "END", "ROLLBACK"}))
    return fail_with("There is no transaction to end.");
  const bool is_read =
      is_one_of(scan.verb, {"SELECT", "VALUES", "EXPLAIN", "PRAGMA", "SHOW", "TABLE"});
  return is_read ? read(sql, scan) : write(sql, scan);
}

bool SqlShell::read(const std::string& sql, const SqlScan& scan) {
  const Result<JsonTree> answer = server_.send("POST", "/v1/query", {{"sql", sql}});
  if (!answer && answer.error().code == ErrorCode::forbidden_sql) return write(sql, scan);
  if (!answer) return fail_with(answer.error().message);
  const bool is_plan = scan.words.size() > 2 && scan.words[1] == "QUERY" && scan.words[2] == "PLAN";
  if (is_plan) {
    printer.print_plan(*answer);
  } else {
    show_result(*answer);
    if (answer->value("truncated", false))
      return fail_with("These are not all rows. Use LIMIT and OFFSET.");
  }
  show_time();
  return true;
}

bool SqlShell::write(const std::string& sql, const SqlScan& scan) {
  return show(server_.send_once("/v1/transactions",
                                {{"statements", {{{"sql", sql}, {"allow_no_rows", true}}}}}),
              is_one_of(scan.verb, {"INSERT", "REPLACE", "UPDATE", "DELETE"}));
}

bool SqlShell::add_to_script(const std::string& text, const SqlScan& scan) {
  if (is_rollback(scan)) {
    transaction_.reset();
    return true;
  }
  transaction_->script += text;
  if (!is_commit(scan)) return true;
  const Transaction ended = *std::exchange(transaction_, std::nullopt);
  Result<JsonTree> answer = server_.send_script("/v1/scripts", ended.script);
  // The server counts the lines from BEGIN.
  constexpr std::string_view kLine = "Line ";
  if (!answer && answer.error().message.starts_with(kLine)) {
    std::string& message = answer.error().message;
    line_ = ended.first_line + std::strtoul(message.c_str() + kLine.size(), nullptr, 10) - 1;
    message.erase(0, message.find(": ") + 2);
  }
  return show(answer);
}

bool SqlShell::run_in_transaction(const std::string& sql, const SqlScan& scan) {
  if (is_rollback(scan)) {
    // Only there it holds locks.
    if (dialect_ == SqlDialect::postgres && !transaction_->state.is_null()) {
      const JsonTree end = {{"state", transaction_->state}, {"rollback", true}};
      if (auto ended = server_.send("POST", "/v1/transactions/interactive", end); !ended)
        return fail_with(ended.error().message);
    }
    transaction_.reset();
    out_ << "rolled back\n";
    return true;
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
  if (!commits || !transaction_->state.is_null())
    answer = server_.send("POST", "/v1/transactions/interactive", body);
  if (!answer && answer.error().code == ErrorCode::version_conflict) {
    transaction_.reset();
    return fail_with(
        "Serialization conflict: data that this transaction read has changed. Nothing was applied. "
        "Retry it.");
  }
  if (commits) {
    transaction_.reset();
    if (!answer) {
      const bool is_certain = answer.error().outcome == Outcome::not_applied;
      return fail_with(answer.error().message + (is_certain
                                                     ? " Nothing of the transaction was applied."
                                                     : " The transaction may have been applied."));
    }
    out_ << "committed\n";
    return true;
  }
  if (!answer)
    return fail_with(answer.error().message + "\nThe transaction goes on without this statement.");
  transaction_->state = (*answer)["state"];
  return show(answer);
}

// Shows what each statement has returned.
bool SqlShell::show(const Result<JsonTree>& answer, bool changes_rows) {
  if (!answer) return fail_with(answer.error().message);
  const bool tells_changes = is_interactive_ || printer.width != 0;
  for (const JsonTree& result : (*answer)["results"]) {
    if (result.contains("columns")) {
      show_result(result);
    } else if (const auto rows = result.value("rows_affected", std::size_t{0});
               tells_changes && (rows != 0 || changes_rows)) {
      out_ << rows_text(rows) << " changed";
      if (answer->contains("index")) out_ << ", index " << (*answer)["index"];
      out_ << "\n";
    }
  }
  show_time();
  return true;
}

void SqlShell::show_result(const JsonTree& result) {
  printer.print(result);
  if (is_interactive_ && printer.format == ResultFormat::table)
    out_ << rows_text(result["rows"].size()) << "\n";
}

void SqlShell::show_time() {
  out_.flush();
  if (!has_timer_) return;
  const std::chrono::duration<double, std::milli> took = std::chrono::steady_clock::now() - began_;
  out_ << std::fixed << std::setprecision(1) << took.count() << " ms" << std::endl;
}

void SqlShell::warn_of_transaction() {
  if (transaction_) errors_ << "This leaves out the changes of the open transaction.\n";
}

bool SqlShell::show_tables() {
  warn_of_transaction();
  const Result<JsonTree> answer = server_.send("GET", "/v1/tables");
  if (!answer) return fail_with(answer.error().message);
  for (const JsonTree& table : (*answer)["tables"]) {
    const std::string kind = table.value("kind", "table");
    out_ << on_one_line(table.value("name", "")) << (kind == "table" ? "" : "  (" + kind + ")")
         << "\n";
  }
  return true;
}

bool SqlShell::show_schema(const std::string& table) {
  if (dialect_ != SqlDialect::sqlite && table.empty()) return show_tables();
  warn_of_transaction();
  if (dialect_ == SqlDialect::sqlite) {
    const Result<JsonTree> answer =
        server_.send("POST", "/v1/query", {{"sql", kSchema}, {"params", {table}}});
    if (!answer) return fail_with(answer.error().message);
    for (const JsonTree& row : (*answer)["rows"]) {
      const std::string sql = row[0].get<std::string>();
      out_ << (printer.width == 0 ? sql : on_lines(sql)) << "\n";
    }
    if ((*answer)["rows"].empty() && !table.empty())
      return fail_with("There is no table " + table + ".");
    return true;
  }
  const Result<JsonTree> answer = server_.send("GET", "/v1/tables/" + table);
  if (!answer) return fail_with(answer.error().message);
  JsonTree rows = JsonTree::array();
  for (const JsonTree& column : (*answer)["columns"]) {
    rows.push_back({column["name"], column["type"],
                    column.value("not_null", false) ? "NOT NULL" : "", column["default"]});
  }
  printer.print({{"columns", {"column", "type", "", "default"}}, {"rows", std::move(rows)}});
  return true;
}

bool SqlShell::import_file(std::vector<std::string> arguments) {
  const bool has_header = std::erase(arguments, "--no-header") == 0;
  if (arguments.size() != 2) return fail_with("Usage: .import [--no-header] FILE TABLE");
  if (transaction_)
    return fail_with(".import commits rows as it goes, so it cannot be part of a transaction.");
  names_.clear();
  const Result<Imported> done = import_csv(server_, arguments[0], arguments[1], has_header);
  if (!done) return fail_with(done.error().message);
  out_ << (done->is_view ? "passed " : "imported ") << rows_text(done->rows);
  if (done->is_view) out_ << " to the triggers of the view";
  if (done->ignored != 0) out_ << "; the table ignored " << rows_text(done->ignored);
  if (done->is_new_table) out_ << " into the new table " << on_one_line(arguments[1]);
  out_ << "\n";
  return true;
}

bool SqlShell::read_file(const std::string& path) {
  if (transaction_) return fail_with("End the transaction first.");
  std::ifstream file(path);
  if (depth_ == kMaxDepth) return fail_with("Too many files read one another.");
  SqlShell reader(server_, dialect_, out_, errors_, false);
  reader.depth_ = depth_ + 1;
  reader.printer.format = printer.format;
  reader.printer.width = printer.width;
  for (std::string line; std::getline(file, line) && !reader.has_ended_;) {
    if (!reader.take_line(line)) return false;
  }
  if (!file.eof() && !reader.has_ended_) return fail_with("Cannot read the file " + path + ".");
  return reader.finish();
}

}  // namespace quorate
