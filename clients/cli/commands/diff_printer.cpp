#include "clients/cli/commands/diff_printer.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iostream>

#include "base/process/escaped_output.hpp"
#include "base/util/ascii.hpp"
#include "clients/cli/shell/printing/sql_literal.hpp"
#include "clients/cli/terminal/rounded_size.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

std::string printable_field(const JsonTree& text) {
  return on_one_line(text.get<std::string>());
}

// A text has quotes and escapes, so it cannot pass for another value, or for a line of the diff.
std::string diff_value_text(const JsonTree& value) {
  constexpr std::size_t kMaxShownBytes = 200;
  if (value.contains("omitted_bytes")) return "<" + rounded_size(value["omitted_bytes"]) + ">";
  if (value.is_string()) {
    const auto& whole = value.get_ref<const std::string&>();
    return to_text(JsonTree(whole.substr(0, kMaxShownBytes))) +
           (whole.size() > kMaxShownBytes ? "…" : "");
  }
  std::string text;
  append_sql_literal(text, value);
  return text.size() > kMaxShownBytes ? text.substr(0, kMaxShownBytes) + "…" : text;
}

// A script may have hundreds of definitions. The counts of rows follow them.
std::string without_middle(const std::string& text) {
  constexpr std::size_t kKeptBytes = 400;
  if (text.size() <= 3 * kKeptBytes) return text;
  const std::size_t first = text.rfind(' ', kKeptBytes);
  const std::size_t last = text.find(' ', text.size() - kKeptBytes);
  if (first == std::string::npos || last == std::string::npos) return text;
  return text.substr(0, first) + " …" + text.substr(last);
}

std::string logged_commit_text(const JsonTree& line) {
  std::string writers;
  for (const JsonTree& each : line.at("writers"))
    writers += (writers.empty() ? "" : ", ") + printable_field(each);
  return fmt::format("{}  index {}  {}  {:>9}  {}\n", printable_field(line.at("time")),
                     line.at("index").dump(), writers.empty() ? "-" : writers,
                     rounded_size(line.at("bytes")),
                     without_middle(printable_field(line.at("text"))));
}

std::string changed_file_text(const JsonTree& line) {
  std::string sizes;
  for (const char* state : {"bytes_before", "bytes_after"}) {
    if (line.at("kind") == "file" && !line.at(state).is_null())
      sizes += (sizes.empty() ? "  " : " -> ") + rounded_size(line.at(state));
  }
  return fmt::format("{:8}  {}{}{}{}\n", printable_field(line.at("change")),
                     printable_field(line.at("path")), line.at("kind") == "directory" ? "/" : "",
                     sizes, line.at("is_sqlite") == true ? "  SQLite" : "");
}

std::string changed_schema_text(const JsonTree& line) {
  std::string text;
  if (!line.at("before").is_null()) text += "- " + printable_field(line.at("before")) + "\n";
  if (!line.at("after").is_null()) text += "+ " + printable_field(line.at("after")) + "\n";
  return text;
}

// The user may paste it into a shell, so an unusual path is left to them.
std::string file_option_for(const JsonTree& commit) {
  const JsonTree tables = commit.value("tables", JsonTree::array());
  const JsonTree source = commit.value("transaction", tables.empty() ? JsonTree() : tables.front());
  if (!source.contains("file")) return "";
  const std::string path = printable_field(source.at("file"));
  const auto is_plain = [](char c) {
    return is_letter_or_digit(c) || std::string_view("./_-").contains(c);
  };
  return " --file " + (std::ranges::all_of(path, is_plain) ? path : "PATH");
}

std::string hint_for(const JsonTree& commit, const std::string& database) {
  const auto command = [&](std::uint64_t from, std::uint64_t to) {
    return fmt::format("quorate db diff {} --from {} --to {}{}", database, from, to,
                       file_option_for(commit));
  };
  const std::uint64_t index = commit.at("index");
  if (!commit.contains("transaction"))
    return "To see the last of these: " + command(index - 1, index);
  const JsonTree& span = commit.at("transaction");
  return "The file has no journal, so one transaction spans several commits. " +
         (span.at("from").is_null() ? "Without --limit, the log names their range."
                                    : "This range is a guess. Undo it only if it shows the whole "
                                      "mistake, and nothing else: " +
                                          command(span.at("from"), span.at("to")));
}

}  // namespace

void DiffPrinter::show_progress(const JsonTree& line) {
  const auto done = line.at("done").get<std::uint64_t>();
  const auto total = line.at("total").get<std::uint64_t>();
  if (!progress_) progress_.emplace("backup:", 0);
  std::string note = printable_field(line.at("step"));
  if (total != 0) note += fmt::format(", {}%", std::min(done, total) * 100 / total);
  if (total == 0 && done != 0) note += fmt::format(", {} pages read", done);
  progress_->show(done, note);
}

// A changed row shows only its key and what differs.
std::string DiffPrinter::row_text(const JsonTree& line) {
  const JsonTree& table = tables_[line.at("table")];
  const JsonTree& before = line.at("before");
  const JsonTree& after = line.at("after");
  const bool is_changed = !before.is_null() && !after.is_null();
  std::string text;
  if (line.at("table") != current_table_) text = "\n" + printable_field(line.at("table")) + "\n";
  current_table_ = line.at("table");
  text += is_changed ? '~' : before.is_null() ? '+' : '-';
  for (std::size_t i = 0; i < table.at("columns").size(); ++i) {
    const JsonTree& name = table.at("columns")[i];
    const JsonTree& value = (before.is_null() ? after : before).at(i);
    const bool differs =
        is_changed && (to_text(value) != to_text(after.at(i)) || value.contains("omitted_bytes"));
    if (is_changed && !differs && std::ranges::count(table.at("key"), name) == 0) continue;
    text += " " + printable_field(name) + "=" + diff_value_text(value);
    if (differs) text += " -> " + diff_value_text(after.at(i));
  }
  --hidden_rows_;
  return text + "\n";
}

std::string DiffPrinter::text_of(const JsonTree& line) {
  const JsonTree& type = line.at("type");
  if (type == "row") return row_text(line);
  if (type == "schema") return changed_schema_text(line);
  if (type == "commit") {
    last_commit_ = line;
    return logged_commit_text(line);
  }
  if (type == "file") {
    has_sqlite_file_ |= line.at("is_sqlite") == true;
    return changed_file_text(line);
  }
  if (type != "table") return to_text(line) + "\n";
  tables_[line.at("name")] = line;
  std::string counts;
  for (const char* what : {"inserted", "changed", "deleted"}) {
    const auto count = line.at(what).get<std::uint64_t>();
    if (count != 0) counts += fmt::format("{} {} {}", counts.empty() ? ':' : ',', count, what);
    hidden_rows_ += count;
  }
  return printable_field(line.at("name")) + counts + "\n";
}

void DiffPrinter::print(const JsonTree& line) {
  const JsonTree& type = line.at("type");
  if (type == "progress") return show_progress(line);
  if (progress_) progress_->clear();
  if (type == "range") {
    range_ = fmt::format("from index {} to {}", line.at("from").dump(), line.at("to").dump());
    if (const JsonTree& first = line.at("backup_begins");
        line.at("from").get<std::uint64_t>() <= first.at("index").get<std::uint64_t>()) {
      std::cerr << "quorate: The backup of this database begins at "
                << printable_field(first.at("time")) << ", and has nothing earlier.\n";
    }
  } else if (type == "note") {
    std::cerr << "quorate: " << printable_field(line.at("text")) << "\n";
  } else if (type == "sql") {
    // Escaping would change its values. The server has left no control characters in it.
    write_unescaped(std::cout, line.at("text").get_ref<const std::string&>());
  } else if (type != "end") {
    has_results_ = true;
    const std::string text = text_of(line);
    (format_ == Format::sql ? std::cerr : std::cout)
        << (format_ == Format::json ? to_text(line) + "\n" : text);
  }
}

void DiffPrinter::conclude_log(const std::string& database) {
  if (last_commit_.is_null()) {
    std::cerr
        << "quorate: The backup has no such commits " << range_
        << ". A misspelled --table or --file matches none. A path begins at the volume's top.\n";
  } else if (format_ == Format::text) {
    std::cerr << "quorate: " << hint_for(last_commit_, database) << "\n";
  }
}

void DiffPrinter::conclude_diff() {
  if (!has_results_) std::cerr << "quorate: Nothing to show " << range_ << ".\n";
  if (hidden_rows_ != 0 && format_ != Format::sql)
    std::cerr << "quorate: Rows that are not shown: " << hidden_rows_ << ". --limit shows more.\n";
  if (has_sqlite_file_ && format_ == Format::text)
    std::cerr << "quorate: --file PATH compares the rows of a SQLite file.\n";
}

}  // namespace quorate
