#include "clients/cli/migrations/migration_plan.hpp"

#include <algorithm>

#include "clients/cli/migrations/migration_versions.hpp"

namespace quorate {
namespace {

using Kind = Migration::Kind;

std::string number_of_migration(std::string_view name) {
  return canonical_version(leading_digits(name.substr(name.starts_with('V') ? 1 : 0)));
}

class MigrationPlanner {
 public:
  MigrationPlanner(const MigrationDirectory& directory, const MigrationHistory& history,
                   const MigrationOptions& options)
      : directory_(directory), history_(history), options_(options), missing_(history.applied) {
    plan_.notes = history.notes;
    for (const SkippedFile& file : directory.skipped) {
      // Release 0.2 applied some files that are skipped now.
      if (missing_.erase(file.name) == 0) plan_.skipped.push_back(file);
    }
    const bool is_fresh = history.applied.empty() && !history.tool;
    for (const Migration& migration : directory.migrations) {
      const bool is_applied = missing_.erase(migration.name) != 0;
      if (migration.kind == Kind::baseline && (is_fresh || is_applied)) baseline_ = &migration;
    }
  }

  Result<MigrationPlan> plan() {
    if (history_.tool && !history_.tool->unfinished.empty()) {
      return refuse_file(history_.tool->table,
                         history_.tool->tool + " did not finish " + history_.tool->unfinished +
                             ". Repair the database, and resolve that with the tool.");
    }
    for (const Migration& migration : directory_.migrations) {
      if (auto added = add(migration); !added) return fail(added);
    }
    for (const auto& [name, digest] : missing_)
      plan_.notes.push_back(name + " was applied, but is not in " + directory_.path);
    return std::move(plan_);
  }

 private:
  Result<void> add(const Migration& migration) {
    const auto applied = history_.applied.find(migration.name);
    const bool is_applied = applied != history_.applied.end();
    if (!is_applied && is_replaced(migration)) return {};
    auto file = MigrationText::read(migration, options_.encoding, options_.dialect);
    if (!file) return fail(file);
    // Flyway runs a repeatable one again when the value of a placeholder changes. Release 0.3
    // recorded no values.
    if (migration.kind == Kind::repeatable && file->text() &&
        !(is_applied && file->matches(MigrationChecksum::digest, applied->second))) {
      if (auto filled = fill_placeholders(*file->text(), options_.dialect, options_.placeholders))
        file->identify_by(std::move(*filled));
    }
    if (!is_applied) {
      const bool is_covered = history_.tool && history_.tool->covers(migration);
      return is_covered ? adopt(migration, *file) : add_pending(migration, *file);
    }
    if (migration.kind == Kind::program ||
        file->matches(MigrationChecksum::digest, applied->second)) {
      note_overtaken(migration);
      return {};
    }
    if (migration.kind == Kind::repeatable) return add_pending(migration, *file);
    if (!file->text()) return refuse_file(migration.name, file->text().error().message);
    return fail(ErrorCode::malformed_request,
                migration.name +
                    " was applied, and has changed since. Take the change back, and write a new "
                    "migration. If that was another application's file, use --table.");
  }

  // Skips the baselines that are not in use, and the migrations that the one in use stands for.
  bool is_replaced(const Migration& migration) {
    if (&migration == baseline_) return false;
    if (migration.kind == Kind::baseline) {
      plan_.skipped.push_back({migration.name, "is a baseline that this database does not need"});
      return true;
    }
    if (baseline_ == nullptr || migration.version.empty() ||
        natural_key(migration.version) > natural_key(baseline_->version))
      return false;
    plan_.skipped.push_back({migration.name, "is a part of " + baseline_->name});
    return true;
  }

  Result<void> adopt(const Migration& migration, const MigrationText& file) {
    const ToolHistory& tool = *history_.tool;
    if (!migration.objection.empty()) return refuse_file(migration.name, migration.objection);
    const auto is_twin = [&migration](const Migration& other) {
      return &other != &migration && other.version == migration.version;
    };
    if (directory_.layout == MigrationLayout::plain && !tool.goes_by_name() &&
        std::ranges::any_of(directory_.migrations, is_twin))
      return refuse_file(migration.name, tool.table + " has its number, which other files share.");
    const std::string* const checksum = tool.find(migration);
    if (auto certain = check_late_adoption(migration, checksum); !certain) return certain;
    const bool has_changed = checksum != nullptr && !checksum->empty() &&
                             migration.kind != Kind::program &&
                             !file.matches(tool.checksum, *checksum);
    if (has_changed && migration.kind == Kind::repeatable) return add_pending(migration, file);
    if (has_changed && !tool.allows_changes) {
      if (!file.text()) return refuse_file(migration.name, file.text().error().message);
      return refuse_file(migration.name, "It has changed since " + tool.tool +
                                             " applied it. Take the change back. If " + tool.table +
                                             " is another application's history, use --table.");
    }
    if (has_changed)
      plan_.notes.push_back(migration.name + " has changed since " + tool.tool + " applied it");
    plan_.adopted.push_back({.name = migration.name, .digest = file.digest()});
    note_overtaken(migration);
    return {};
  }

  // A number in the tool's table does not prove that this file ran, if the history has another
  // file by that number, or a later one.
  Result<void> check_late_adoption(const Migration& migration, const std::string* checksum) const {
    if (migration.version.empty() || history_.tool->goes_by_name() ||
        (checksum != nullptr && !checksum->empty()))
      return {};
    for (const auto& [name, digest] : missing_) {
      if (number_of_migration(name) != number_of_migration(migration.name)) continue;
      return refuse_file(migration.name, "Its number was applied as " + name +
                                             ". Take the name back. If that was another "
                                             "application's file, use --table.");
    }
    const auto is_past = [&](const Migration& other) {
      return &other > &migration && !other.version.empty() && history_.applied.contains(other.name);
    };
    if (checksum != nullptr || std::ranges::none_of(directory_.migrations, is_past)) return {};
    return refuse_file(migration.name,
                       "It was not there when the later migrations were adopted, and " +
                           history_.tool->table +
                           " does not say whether it ran. If it did not, give it a later number. "
                           "If it did, leave it out with --skip.");
  }

  Result<void> add_pending(const Migration& migration, const MigrationText& file) {
    if (!migration.objection.empty()) return refuse_file(migration.name, migration.objection);
    if (migration.kind == Kind::program) {
      return refuse_file(migration.name,
                         "This migration is a program, which only its own tool can run. Apply it "
                         "with that tool, or leave it out with --skip.");
    }
    if (!file.text()) return refuse_file(migration.name, file.text().error().message);
    for (const auto& [name, digest] : missing_) {
      if (migration.kind != Kind::repeatable &&
          number_of_migration(name) == number_of_migration(migration.name) &&
          file.matches(MigrationChecksum::digest, digest)) {
        return refuse_file(migration.name, "It was applied as " + name +
                                               ". Take the name back, or change it in the table " +
                                               history_.table + " too.");
      }
    }
    if (const std::string* former = former_name(migration)) {
      return refuse_file(migration.name,
                         history_.tool->tool + " has applied its number as " + *former +
                             ". Take the name back, or give a new file a new number.");
    }
    Result<std::string> sql =
        migration_script(*file.text(), directory_.layout, options_.dialect, options_.placeholders);
    if (!sql) return refuse_file(migration.name, sql.error().message);
    plan_.pending.push_back(
        {.name = migration.name, .digest = file.digest(), .sql = std::move(*sql)});
    return {};
  }

  // A tool that records names has no checksum, so only the number shows that a file was renamed.
  const std::string* former_name(const Migration& migration) const {
    const std::string number = number_of_migration(migration.name);
    if (!history_.tool || !history_.tool->goes_by_name() || number.empty()) return nullptr;
    for (const auto& [name, checksum] : history_.tool->applied) {
      if (number_of_migration(name) == number &&
          std::ranges::count(directory_.migrations, name, &Migration::name) == 0)
        return &name;
    }
    return nullptr;
  }

  // Merging two branches leaves pending migrations before applied ones.
  void note_overtaken(const Migration& applied) {
    if (applied.version.empty()) return;
    for (; overtaken_ < plan_.pending.size(); ++overtaken_) {
      plan_.notes.push_back(plan_.pending[overtaken_].name + " runs out of order, after " +
                            applied.name);
    }
  }

  const MigrationDirectory& directory_;
  const MigrationHistory& history_;
  const MigrationOptions& options_;
  // What the history has and the directory lacks.
  std::map<std::string, std::string> missing_;
  const Migration* baseline_ = nullptr;
  // How many of the pending migrations are known to be out of order.
  std::size_t overtaken_ = 0;
  MigrationPlan plan_;
};

}  // namespace

Result<MigrationPlan> plan_migrations(const MigrationDirectory& directory,
                                      const MigrationHistory& history,
                                      const MigrationOptions& options) {
  return MigrationPlanner(directory, history, options).plan();
}

}  // namespace quorate
