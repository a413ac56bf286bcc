#include "clients/cli/commands/undo_preview.hpp"

#include <algorithm>
#include <cstdint>

#include "clients/cli/terminal/terminal.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

constexpr std::size_t kPreviewRows = 20;
constexpr std::size_t kPreviewValueBytes = 60;

std::string preview_of(const JsonTree& value) {
  std::string text = to_text(value);
  if (text.size() <= kPreviewValueBytes) return text;
  std::size_t end = kPreviewValueBytes;
  // Not within a character.
  while ((static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
  return text.substr(0, end) + "...";
}

std::string key_preview(const JsonTree& key) {
  std::string text;
  for (const auto& [name, value] : key.items())
    text += (text.empty() ? "" : ", ") + name + "=" + preview_of(value);
  return text;
}

// Of an update, only the values that change.
std::string values_preview(const JsonTree& change) {
  const JsonTree& before = change.at("before");
  const JsonTree& after = change.at("after");
  const bool is_update = before.is_object() && after.is_object();
  std::string text;
  for (const auto& [name, value] : (after.is_object() ? after : before).items()) {
    if (is_update ? to_text(before.at(name)) == to_text(value) : change.at("key").contains(name))
      continue;
    text += (text.empty() ? "" : ", ") + name +
            (is_update ? ": " + preview_of(before.at(name)) + " -> " : "=") + preview_of(value);
  }
  return text;
}

void print_first_rows(TextTable table, std::uint64_t total, std::ostream& out) {
  table.rows.resize(std::min(table.rows.size(), kPreviewRows));
  for (std::vector<TextCell>& row : table.rows) {
    for (TextCell& cell : row) cell.text = on_one_line(cell.text);
  }
  if (!table.rows.empty()) out << draw(table, terminal_width());
  if (total > table.rows.size()) out << "... and " << total - table.rows.size() << " more\n";
}

}  // namespace

std::string counts_text(const JsonTree& tables) {
  std::string text;
  for (const JsonTree& table : tables) {
    std::string counts = table.value("redefined", false) ? "redefined" : "";
    for (const char* const what : {"inserted", "updated", "deleted"}) {
      if (const auto rows = table.value(what, std::uint64_t{0}); rows != 0)
        counts += (counts.empty() ? "" : ", ") + std::to_string(rows) + " " + what;
    }
    text += (text.empty() ? "" : "; ") + table.value("table", "") + ": " + counts;
  }
  return on_one_line(text);
}

void print_undo_changes(const JsonTree& report, std::ostream& out) {
  const JsonTree& undone = report.at("undone");
  const JsonTree user = undone.value("user", JsonTree());
  out << on_one_line("Transaction " + undone.value("transaction_id", "") + " of " +
                     undone.value("time", "") + ", index " + to_text(undone.at("index")) +
                     (user.is_string() ? ", by " + user.get<std::string>() : ""))
      << "\n";
  TextTable table{.columns = {"undo", "table", "key", "values"}, .rows = {}};
  for (const JsonTree& change : report.at("changes")) {
    table.rows.push_back({{change.value("op", "")},
                          {change.value("table", "")},
                          {key_preview(change.at("key"))},
                          {values_preview(change)}});
  }
  print_first_rows(std::move(table), report.value("changes_total", std::uint64_t{0}), out);
}

void print_undo_conflicts(const JsonTree& report, std::ostream& out) {
  if (!report.contains("conflicts")) return;
  TextTable table{.columns = {"conflict", "table", "key", "why"}, .rows = {}};
  for (const JsonTree& conflict : report.at("conflicts")) {
    table.rows.push_back({{conflict.value("reason", "")},
                          {conflict.value("table", "")},
                          {key_preview(conflict.at("key"))},
                          {conflict.value("detail", "")}});
  }
  print_first_rows(std::move(table), report.value("conflicts_total", std::uint64_t{0}), out);
}

}  // namespace quorate
