#include "clients/cli/migrations/migration_layouts.hpp"

#include <algorithm>
#include <map>

namespace quorate {
namespace {

bool is_sql_file(const std::string& name) {
  return has_ending(name, ".sql");
}

// Flyway's files are often sorted into directories, such as one for each release.
bool has_flyway_below(const MigrationFiles& files, const FileNames& top) {
  MigrationFiles probe = files;
  const Result<MigrationDirectory> found = read_flyway_layout(probe, top);
  return found && std::ranges::any_of(found->migrations, is_flyway_migration, &Migration::name);
}

Result<MigrationDirectory> read_layout(MigrationFiles& files, const FileNames& top,
                                       const std::string& encoding) {
  if (files.has(kDrizzleJournal)) return read_journal_layout(files, top);
  const auto holds_migration = [&files](const std::string& name) {
    return name.ends_with('/') && (files.has(name + "migration.sql") || files.has(name + "up.sql"));
  };
  if (std::ranges::any_of(top, holds_migration)) return read_nested_layout(files, top);
  if (std::ranges::any_of(top, is_flyway_migration) ||
      (std::ranges::none_of(top, is_sql_file) && has_flyway_below(files, top)))
    return read_flyway_layout(files, top);
  return read_flat_layout(files, top, encoding);
}

// A tool's history could not tell them apart.
void object_to_shared_versions(std::vector<Migration>& migrations) {
  std::map<std::pair<bool, std::string>, Migration*> first;
  for (Migration& migration : migrations) {
    const bool is_baseline = migration.kind == Migration::Kind::baseline;
    if (migration.version.empty()) continue;
    const auto [found, is_new] = first.try_emplace({is_baseline, migration.version}, &migration);
    if (is_new) continue;
    const auto object = [](Migration& one, const Migration& other) {
      one.objection = "It has the same version as " + other.name + ". Renumber one of the two.";
    };
    object(migration, *found->second);
    object(*found->second, migration);
  }
}

std::unexpected<Error> no_migrations(const std::string& directory, const FileNames& top) {
  if (std::ranges::any_of(top, is_sql_file))
    return fail(ErrorCode::not_found, "None of the .sql files in " + directory + " leads up.");
  std::string message = "There are no .sql files in " + directory + ".";
  const auto below =
      std::ranges::find_if(top, [](const auto& name) { return name.ends_with('/'); });
  if (below != top.end())
    message += " If they are in a directory below it, such as " + *below + ", name that one.";
  return fail(ErrorCode::not_found, message);
}

}  // namespace

Result<MigrationDirectory> read_migration_directory(const std::string& directory,
                                                    const std::vector<std::string>& left_out,
                                                    const std::string& encoding) {
  MigrationFiles files(directory, left_out);
  const Result<FileNames> top = files.list();
  if (!top) return fail(top);
  Result<MigrationDirectory> found = read_layout(files, *top, encoding);
  if (!found) return found;
  if (found->migrations.empty()) return no_migrations(directory, *top);
  if (found->layout != MigrationLayout::plain && found->layout != MigrationLayout::drizzle)
    object_to_shared_versions(found->migrations);
  return found;
}

}  // namespace quorate
