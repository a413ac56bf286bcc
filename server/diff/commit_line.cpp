#include "server/diff/commit_line.hpp"

#include <ranges>
#include <set>

#include "core/history/history_time.hpp"
#include "engines/sqlite/diff/files/inner_database.hpp"
#include "server/diff/batch_summaries.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxFilesInText = 5;
constexpr std::size_t kMaxFilesOfCommit = 100;

std::string commit_text(const LoggedCommit& commit) {
  if (commit.is_restore) return "a restore or an import replaced all data";
  std::string text;
  const auto add = [&text](const std::string& part) { text += (text.empty() ? "" : "; ") + part; };
  std::set<std::string> described;
  for (const auto& [file, summary, is_unknown] : commit.effects.databases) {
    add((file.empty() ? "" : file + ": ") +
        (is_unknown ? "its changes cannot be read" : describe_summary(summary)));
    described.insert(file);
  }
  std::size_t count = 0;
  for (const auto& [path, change] : commit.effects.files) {
    const bool is_lost = change == diff::FileChange::deleted && described.contains(path);
    const bool is_described =
        described.contains(path) || described.contains(diff::without_journal_suffix(path));
    if (is_described && !is_lost) continue;
    if (++count <= kMaxFilesInText) add(path + " " + file_change_text(change));
  }
  if (count > kMaxFilesInText) add("and " + std::to_string(count - kMaxFilesInText) + " more");
  return text.empty() ? "no rows changed" : text;
}

bool has_only_counts(const LoggedCommit& commit) {
  return !commit.is_restore && commit.effects.files.size() <= kMaxFilesOfCommit &&
         std::ranges::all_of(commit.effects.databases, [](const auto& database) {
           return !database.is_unknown && database.summary.definitions.empty();
         });
}

}  // namespace

std::string commit_line(const LoggedCommit& commit) {
  JsonTree tables = JsonTree::array();
  for (const diff::CommitEffects::Database& database : commit.effects.databases) {
    for (const auto& [name, rows] : database.summary.tables) {
      tables.push_back(with_counts({{"name", name}}, rows));
      if (!database.file.empty()) tables.back()["file"] = database.file;
    }
  }
  JsonTree files = JsonTree::array();
  for (const auto& [path, change] : std::views::take(commit.effects.files, kMaxFilesOfCommit))
    files.push_back({{"path", path}, {"change", file_change_text(change)}});
  // A backup tells times apart by milliseconds.
  std::string time = history_time_text(commit.time_us);
  time.erase(time.size() - 4, 3);
  JsonTree line{{"type", "commit"},
                {"index", commit.index},
                {"time", time},
                {"writers", commit.writers},
                {"bytes", commit.bytes},
                {"text", commit_text(commit)},
                {"is_itemized", has_only_counts(commit)},
                {"tables", std::move(tables)},
                {"files", std::move(files)}};
  if (const auto& span = commit.transaction) {
    line["transaction"] = {{"file", commit.effects.bare_writes.back().file},
                           {"from", span->first == 0 ? JsonTree() : JsonTree(span->first - 1)},
                           {"to", span->last}};
  }
  return to_text(line);
}

}  // namespace quorate
