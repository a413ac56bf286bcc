// Drizzle's journal lists the migrations in their order, each with the time when it was made.
#include <algorithm>

#include "base/json/json_tree.hpp"
#include "base/text/text_file.hpp"
#include "clients/cli/migrations/migration_layouts.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxJournalBytes = 16UL * 1024 * 1024;

bool is_journal_entry(const JsonTree& entry) {
  return json_field(entry, "tag").is_string() && json_count(entry, "when");
}

}  // namespace

Result<MigrationDirectory> read_journal_layout(MigrationFiles& files, const FileNames& top) {
  const Result<std::string> text = read_text_file(files.path_of(kDrizzleJournal), kMaxJournalBytes);
  if (!text) return fail(text);
  const JsonTree journal = JsonTree::parse(*text, nullptr, false);
  if (!journal.contains("entries") || !journal["entries"].is_array() ||
      !std::all_of(journal["entries"].begin(), journal["entries"].end(), is_journal_entry)) {
    return refuse_file(kDrizzleJournal,
                       "It is not JSON with \"entries\", each with a \"tag\" and a \"when\".");
  }
  std::vector<Migration> migrations;
  std::set<std::string> listed;
  for (const JsonTree& entry : journal["entries"]) {
    const std::string name = entry["tag"].get<std::string>() + ".sql";
    if (!listed.insert(name).second)
      return refuse_file(kDrizzleJournal, "It lists " + name + " twice.");
    if (files.is_left_out(name)) continue;
    if (!std::ranges::binary_search(top, name))
      return refuse_file(kDrizzleJournal, "It lists " + name + ", which is missing.");
    migrations.push_back(
        {.name = name, .path = files.path_of(name), .version = entry["when"].dump()});
  }
  for (const std::string& name : top) {
    if (listed.contains(name)) continue;
    files.skip(name, has_ending(name, ".sql") ? "is not in Drizzle's journal" : kNotMigration);
  }
  return files.finish(MigrationLayout::drizzle, std::move(migrations));
}

}  // namespace quorate
