#include "clients/cli/shell/import_command.hpp"

#include <algorithm>
#include <iostream>

#include "clients/cli/shell/files/csv_import.hpp"

namespace quorate {
namespace {

constexpr const char* kImportHelp = R"(.import [OPTIONS] FILE TABLE
Inserts a CSV file, and creates the table if needed. What no option says is detected, if it is certain.
  --encoding NAME      Such as windows-1252 or utf-16
  --separator WHICH    comma, semicolon, tab or pipe
  --csv                The same as --separator comma
  --decimal WHICH      The decimal mark: point or comma
  --header-line N      The line of the header
  --no-header          There is no header; each line has all columns
  --titles WHAT        skip also doubtful titles, or detect only those with fewer fields than the header
  --types LIST         For a new table, such as TEXT,,REAL; an empty one is inferred
  --skip-rows N        Leave out the first rows
  --spaces WHAT        keep or skip the spaces after separators
  --empty-rows WHAT    keep or skip the rows that have only separators
  --repeated-headers WHAT
                       keep or skip the rows that equal the header
  --formulas WHAT      keep or unescape the apostrophes before formulas
  --blobs FORM         What BLOB columns have: base64, hex or text
  --conversions WHAT   accept or refuse values that their column's type changes, as DATE does 01.10
)";

Result<ImportRequest> parse_import(const std::vector<std::string>& arguments,
                                   const ShellSession& session) {
  const auto usage = fail(ErrorCode::malformed_request,
                          "Usage: .import [OPTIONS] FILE TABLE. See .import --help.");
  ImportRequest request{.file = {}, .table = {}, .encoding = session.encoding, .options = {}};
  request.options.is_for_shell = true;
  // As in the sqlite3 shell, .separator is also that of imports, if a CSV file can have it.
  const std::string separator = session.print.column_separator.value_or("");
  if (separator.size() == 1 && std::string_view(",;\t|").contains(separator[0]))
    request.options.separator = separator[0];
  std::vector<std::string> names;
  for (auto word = arguments.begin(); word != arguments.end(); ++word) {
    if (!word->starts_with("--")) {
      names.push_back(*word);
    } else if (*word == "--csv") {
      request.options.separator = ',';
    } else if (*word == "--no-header") {
      request.options.header_line = 0;
    } else {
      const std::size_t equals = word->find('=');
      std::string name = word->substr(0, equals).substr(2);
      if (equals == std::string::npos && ++word == arguments.end()) return usage;
      const std::string value = equals == std::string::npos ? *word : word->substr(equals + 1);
      std::ranges::replace(name, '-', '_');
      const Result<bool> is_known = request.options.set(name, value);
      if (!is_known) return fail(is_known);
      if (name == "encoding")
        request.encoding = value;
      else if (!*is_known)
        return usage;
    }
  }
  if (names.size() != 2) return usage;
  request.file = names[0];
  request.table = names[1];
  return request;
}

}  // namespace

bool run_import(const SqlShell& shell, const std::vector<std::string>& arguments) {
  ShellSession& session = shell.session();
  if (std::ranges::count(arguments, "--help") != 0) {
    std::cout << kImportHelp;
    return true;
  }
  const Result<ImportRequest> request = parse_import(arguments, session);
  if (!request) return shell.report(fail(request));
  session.counters = {};
  const Result<Imported> done = import_csv(session, *request);
  if (!done) return report_in_file(request->file, fail(done));
  for (const std::string& note : done->notes) std::cerr << "note: " << on_one_line(note) << "\n";
  std::cout << (done->is_view ? "passed " : "imported ") << rows_text(done->rows);
  if (done->is_view) std::cout << " to the triggers of the view";
  if (done->ignored != 0) std::cout << "; the table ignored " << rows_text(done->ignored);
  if (done->is_new_table) std::cout << " into the new table " << on_one_line(request->table);
  std::cout << std::endl;
  return true;
}

}  // namespace quorate
