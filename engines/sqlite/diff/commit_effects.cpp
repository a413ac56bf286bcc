#include "engines/sqlite/diff/commit_effects.hpp"

#include <optional>

#include "engines/sqlite/diff/file_pages.hpp"

namespace quorate::diff {
namespace {

class DatabaseCommitWatch final : public CommitWatch {
 public:
  DatabaseCommitWatch(const std::filesystem::path& file, const RowChoice& choice,
                      const Pulse& pulse)
      : choice_(choice), pulse_(pulse), before_(file), after_(file) {}

  CommitEffects observe(const SuspectPages& pages, const std::function<void()>& commit) override {
    before_.pin();
    commit();
    after_.pin();
    CommitEffects effects;
    try {
      if (!comparison_) comparison_.emplace(choice_, pulse_);
      comparison_->compare(before_, after_, pages);
      effects.add("", *comparison_);
    } catch (const UnreadableDatabase&) {
      comparison_.reset();
      effects.databases.push_back({.is_unknown = true});
    }
    before_.release();
    after_.release();
    return effects;
  }

 private:
  const RowChoice& choice_;
  const Pulse& pulse_;
  FilePages before_;
  FilePages after_;
  std::optional<StateComparison> comparison_;
};

}  // namespace

void CommitEffects::add(const std::string& file, const StateComparison& comparison) {
  pages::BatchSummary summary;
  for (const SchemaChange& change : comparison.schema_changes()) {
    const char* const verb = change.before.empty()  ? "CREATE "
                             : change.after.empty() ? "DROP "
                                                    : "ALTER ";
    if (!summary.definitions.empty()) summary.definitions += "; ";
    summary.definitions +=
        change.kind == "pragma" ? change.after : verb + to_upper(change.kind) + " " + change.name;
  }
  for (const TableDifference& table : comparison.tables()) {
    if (const RowCounts rows = table.count(); total_of(rows) != 0)
      summary.tables[table.name] = rows;
  }
  if (!summary.tables.empty() || !summary.definitions.empty())
    databases.push_back({.file = file, .summary = std::move(summary)});
}

std::unique_ptr<CommitWatch> watch_database(const std::filesystem::path& file,
                                            const RowChoice& choice, const Pulse& pulse) {
  return std::make_unique<DatabaseCommitWatch>(file, choice, pulse);
}

}  // namespace quorate::diff
