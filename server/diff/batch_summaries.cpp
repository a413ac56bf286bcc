#include "server/diff/batch_summaries.hpp"

#include <algorithm>
#include <cctype>
#include <cstdint>
#include <string_view>

#include "base/util/ascii.hpp"
#include "core/data/changes.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {
namespace {

std::string without_end(std::string_view sql) {
  return std::string(sql.substr(0, sql.find_last_not_of(" \t\r\n;") + 1));
}

void count_change(pages::BatchSummary::Rows& rows, ChangeKind kind) {
  if (kind == ChangeKind::insert) ++rows.inserted;
  if (kind == ChangeKind::update || kind == ChangeKind::replace) ++rows.changed;
  if (kind == ChangeKind::remove) ++rows.deleted;
}

std::string counts_text(const std::string& table, const pages::BatchSummary::Rows& rows) {
  std::string text;
  const auto add = [&](std::uint64_t number, const char* what) {
    if (number != 0)
      text += (text.empty() ? table + ": " : ", ") + std::to_string(number) + " " + what;
  };
  add(rows.inserted, "inserted");
  add(rows.changed, "changed");
  add(rows.deleted, "deleted");
  return text;
}

}  // namespace

pages::BatchSummary summary_of_rows(const std::string& changes) {
  pages::BatchSummary summary;
  std::string table;
  for (ChangesReader reader(changes); reader.next();) {
    const Change& change = reader.change();
    if (change.kind == ChangeKind::table) table = change.text;
    if (change.kind == ChangeKind::definition)
      summary.definitions += (summary.definitions.empty() ? "" : "; ") + without_end(change.text);
    count_change(summary.tables[table], change.kind);
  }
  return summary;
}

bool mentions_table(const std::string& sql, const std::string& name) {
  const std::string text = " " + to_lower(sql) + " ";
  const std::string word = to_lower(name);
  const auto is_apart = [](unsigned char c) {
    return c < 0x80 && c != '_' && std::isalnum(c) == 0;
  };
  for (auto at = text.find(word, 1); at != std::string::npos; at = text.find(word, at + 1)) {
    if (is_apart(text[at - 1]) && is_apart(text[at + word.size()])) return true;
  }
  return false;
}

std::string describe_summary(const pages::BatchSummary& summary, const std::string& only) {
  std::string text =
      only.empty() || mentions_table(summary.definitions, only) ? summary.definitions : "";
  for (const auto& [name, rows] : summary.tables) {
    const std::string line = only.empty() || only == name ? counts_text(name, rows) : "";
    if (!line.empty()) text += (text.empty() ? "" : "; ") + line;
  }
  return text;
}

std::uint64_t known_transactions(const pages::BatchSummary& summary) {
  // Release 1.0 has recorded only the users.
  const auto users = std::ranges::count_if(
      summary.writers, [](const std::string& writer) { return !writer.starts_with("mount "); });
  return std::max(summary.transactions, static_cast<std::uint64_t>(users));
}

bool is_commit_of_mount(const BatchRecord& batch) {
  const Result<bool> is_of_mount = guarded([&]() -> Result<bool> {
    pages::PageChangesReader part(batch.changes);
    return part.head().sqlite_version == pages::kApplicationsSqlite &&
           (batch.part != 0 || part.next()) && describe_summary(part.summary()).empty();
  });
  return is_of_mount.value_or(false);
}

}  // namespace quorate
