#include "server/shell/csv_import.hpp"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <boost/algorithm/string/trim.hpp>
#include <boost/url/encode.hpp>
#include <boost/url/rfc/unreserved_chars.hpp>
#include <filesystem>
#include <fstream>

#include "core/util/quoting.hpp"
#include "server/json/utf8.hpp"
#include "server/shell/csv.hpp"
#include "server/shell/progress.hpp"

namespace quorate {
namespace {

constexpr std::size_t kRowsPerTransaction = 5'000;
constexpr std::size_t kBytesPerTransaction = 4UL * 1024 * 1024;

std::string join(const std::vector<std::string>& texts) {
  std::string joined;
  for (const std::string& text : texts) joined += (joined.empty() ? "" : ", ") + text;
  return joined;
}

struct Target {
  // Empty if there is no such table.
  std::vector<std::string> columns;
  bool is_view = false;
};

Result<Target> find_target(ApiClient& server, const std::string& table) {
  Target target;
  const Result<JsonTree> answer =
      server.send("GET", "/v1/tables/" + boost::urls::encode(table, boost::urls::unreserved_chars));
  if (!answer && answer.error().code == ErrorCode::not_found) return target;
  if (!answer) return fail(answer);
  for (const JsonTree& column : (*answer)["columns"]) {
    if (!column.value("generated", false)) target.columns.push_back(column.value("name", ""));
  }
  target.is_view = answer->value("kind", "") == "view";
  return target;
}

// Returns the columns that a header names, in any case and with any spaces around them.
Result<std::vector<std::string>> read_header(const CsvRecord& header,
                                             const std::vector<std::string>& columns) {
  std::vector<std::string> named;
  for (const CsvField& field : header) {
    const auto is_named = [&field](const std::string& column) {
      return boost::iequals(column, boost::trim_copy(field.text));
    };
    auto found = std::ranges::find(columns, field.text);
    if (found == columns.end()) found = std::ranges::find_if(columns, is_named);
    if (found == columns.end()) {
      return fail(ErrorCode::malformed_request,
                  "The table has no column " + quoted_name(field.text) + ", but " + join(columns) +
                      ". If line 1 is a row and not a header, use .import --no-header.");
    }
    if (std::ranges::find(named, *found) != named.end())
      return fail(ErrorCode::malformed_request, "Line 1 names " + quoted_name(*found) + " twice.");
    named.push_back(*found);
  }
  return named;
}

Result<void> check_record(const CsvReader& reader) {
  if (reader.fault().empty()) return {};
  return fail(ErrorCode::malformed_request,
              "Line " + std::to_string(reader.line()) + " has " + std::string(reader.fault()));
}

class Importer {
 public:
  Importer(ApiClient& server, const std::string& table, const Target& target)
      : server_(server), columns_(target.columns.size()), is_view_(target.is_view) {
    std::vector<std::string> names;
    for (const std::string& column : target.columns) names.push_back(quoted_name(column));
    sql_ = "INSERT INTO " + quoted_name(table) + " (" + join(names) + ") VALUES (" +
           join(std::vector<std::string>(columns_, "?")) + ")";
  }

  std::size_t inserted() const { return inserted_ - ignored_; }
  std::size_t ignored() const { return ignored_; }

  // Says what is in the table after a failure.
  std::string progress_text() const {
    if (inserted_ == 0) return " No rows were inserted before that.";
    return " The " + std::to_string(inserted()) + " rows before line " +
           std::to_string(lines_.front()) + " were inserted.";
  }

  Result<void> add(const CsvRecord& record, const CsvReader& reader) {
    const std::size_t line = reader.line();
    if (rows_.empty()) lines_.clear();
    lines_.push_back(line);
    if (auto valid = check_record(reader); !valid) return valid;
    if (record.size() != columns_) {
      return fail(ErrorCode::malformed_request,
                  "Line " + std::to_string(line) + " has " + std::to_string(record.size()) +
                      " fields, not " + std::to_string(columns_) + ".");
    }
    JsonTree row = JsonTree::array();
    for (const CsvField& field : record) {
      if (!is_utf8(field.text)) {
        return fail(ErrorCode::malformed_request,
                    "Line " + std::to_string(line) +
                        " is not UTF-8. iconv -f latin1 -t utf8 converts most other files.");
      }
      row.push_back(field.text.empty() && !field.is_quoted ? JsonTree() : JsonTree(field.text));
    }
    bytes_ += to_text(row).size();
    rows_.push_back(std::move(row));
    const bool is_full = rows_.size() == kRowsPerTransaction || bytes_ >= kBytesPerTransaction;
    return is_full ? send() : Result<void>{};
  }

  Result<void> send() {
    if (rows_.empty()) return {};
    const std::size_t count = rows_.size();
    const JsonTree statement{{"sql", sql_}, {"params_batch", std::move(rows_)}};
    rows_ = JsonTree::array();
    bytes_ = 0;
    auto done = server_.send_once("/v1/transactions", {{"statements", {statement}}});
    if (done) {
      inserted_ += count;
      // For a view, the server counts the rows that its triggers write.
      const std::size_t taken =
          done->value(JsonTree::json_pointer("/results/0/rows_affected"), count);
      if (!is_view_) ignored_ += count - std::min(count, taken);
      lines_ = {lines_.back() + 1};
      return {};
    }
    Error& error = done.error();
    const std::string lines =
        error.params_index.value_or(count) < count
            ? "Line " + std::to_string(lines_[*error.params_index])
            : "Lines " + std::to_string(lines_.front()) + " to " + std::to_string(lines_.back());
    error.message = lines + ": " + error.message + (error.message.ends_with('.') ? "" : ".");
    return fail(done);
  }

 private:
  ApiClient& server_;
  const std::size_t columns_;
  const bool is_view_;
  std::string sql_;
  JsonTree rows_ = JsonTree::array();
  // The line on which each of them begins.
  std::vector<std::size_t> lines_;
  std::size_t bytes_ = 0;
  std::size_t inserted_ = 0;
  // Those of them that a constraint or trigger has left out.
  std::size_t ignored_ = 0;
};

}  // namespace

Result<Imported> import_csv(ApiClient& server, const std::string& file, const std::string& table,
                            bool has_header) {
  std::ifstream input(file);
  std::error_code unknown_size;
  const std::uintmax_t size = std::filesystem::file_size(file, unknown_size);
  // A directory can be opened, but not read.
  input.peek();
  if (!input) return fail(ErrorCode::io_error, "Cannot read the file " + file + ".");
  CsvReader reader(input);
  std::optional<CsvRecord> record = reader.next();
  if (!record) return Imported{};
  if (auto valid = check_record(reader); !valid) return fail(valid);
  Result<Target> target = find_target(server, table);
  if (!target) return fail(target);
  std::vector<std::string>& columns = target->columns;
  const bool is_new = columns.empty();
  if (is_new && !has_header)
    return fail(ErrorCode::not_found, "There is no table " + table + ". Create it first.");
  if (is_new) {
    for (const CsvField& field : *record) columns.push_back(field.text);
  }
  if (has_header) {
    auto named = read_header(*record, columns);
    if (!named) return fail(named);
    columns = std::move(*named);
    record = reader.next();
  }
  if (is_new) {
    std::vector<std::string> definitions;
    for (const std::string& column : columns) definitions.push_back(quoted_name(column) + " TEXT");
    const auto created = server.send_script(
        "/v1/scripts", "CREATE TABLE " + quoted_name(table) + " (" + join(definitions) + ")");
    if (!created) return fail(created);
  }
  Importer importer(server, table, *target);
  Progress progress("importing", unknown_size ? 0 : size);
  Result<void> done;
  for (; record && done; record = reader.next()) {
    done = importer.add(*record, reader);
    progress.show(static_cast<std::uint64_t>(input.tellg()),
                  std::to_string(importer.inserted()) + " rows");
  }
  if (done && input.bad())
    done = fail(ErrorCode::io_error, "Cannot read the rest of " + file + ".");
  if (done) done = importer.send();
  if (done)
    return Imported{.rows = importer.inserted(),
                    .ignored = importer.ignored(),
                    .is_new_table = is_new,
                    .is_view = target->is_view};
  done.error().message += importer.progress_text();
  return fail(done);
}

}  // namespace quorate
