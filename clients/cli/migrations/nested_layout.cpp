// A directory for each migration. Diesel's has up.sql, Prisma's has migration.sql, and Drizzle's
// has snapshot.json beside that.
#include <algorithm>
#include <ctime>

#include "base/util/ascii.hpp"
#include "clients/cli/migrations/migration_layouts.hpp"
#include "clients/cli/migrations/migration_names.hpp"

namespace quorate {
namespace {

// Diesel's history has 2024-01-31-120000_users as 20240131120000, and Drizzle's has the time of
// 20240131120000_users in milliseconds.
std::string nested_version(MigrationLayout layout, const std::string& directory) {
  std::string version = directory.substr(0, directory.size() - 1);
  if (layout == MigrationLayout::prisma) return version;
  version = version.substr(0, version.find('_'));
  std::erase(version, '-');
  std::tm time{};
  if (layout == MigrationLayout::diesel || !strptime(version.c_str(), "%Y%m%d%H%M%S", &time))
    return version;
  return std::to_string(timegm(&time)) + "000";
}

Result<MigrationLayout> find_nested_layout(const MigrationFiles& files, const FileNames& top) {
  const auto find_with = [&](const char* file) {
    return std::ranges::find_if(top, [&](const auto& name) { return files.has(name + file); });
  };
  const auto diesel = find_with("/up.sql");
  const auto other = find_with("/migration.sql");
  if (other == top.end()) return MigrationLayout::diesel;
  if (diesel != top.end()) {
    return refuse_file(*diesel + "up.sql", "It is laid out for Diesel, but " + *other +
                                               "migration.sql is not. Use one name for both.");
  }
  return find_with("/snapshot.json") == top.end() ? MigrationLayout::prisma
                                                  : MigrationLayout::drizzle;
}

// Returns false if the directory has no migration. Error: it has SQL under another name.
Result<bool> find_script(MigrationFiles& files, const std::string& directory,
                         const std::string& script) {
  if (!files.has(directory + script) && !is_digit(directory[0])) {
    files.skip(directory, kNotMigration);
    return false;
  }
  const Result<FileNames> names = files.list(directory);
  if (!names) return fail(names);
  if (names->empty() && !files.has(directory + script)) files.skip(directory, "is empty");
  bool is_found = false;
  for (const std::string& name : *names) {
    const std::string own = name.substr(directory.size());
    const bool is_sql = has_ending(own, ".sql");
    if (own == script)
      is_found = true;
    else if (is_sql && !files.has(directory + script))
      return refuse_file(directory, "It has no " + script + ". Add it, or use --skip.");
    else
      files.skip(name, is_sql && is_down_file(own, {}).value_or(false) ? kUndoes : kNotMigration);
  }
  return is_found;
}

}  // namespace

Result<MigrationDirectory> read_nested_layout(MigrationFiles& files, const FileNames& top) {
  const Result<MigrationLayout> layout = find_nested_layout(files, top);
  if (!layout) return fail(layout);
  const std::string script = *layout == MigrationLayout::diesel ? "up.sql" : "migration.sql";
  std::vector<Migration> migrations;
  for (const std::string& name : top) {
    if (!name.ends_with('/')) {
      if (has_ending(name, ".sql") && (is_digit(name[0]) || is_flyway_migration(name))) {
        return refuse_file(name, "Other migrations here are directories with " + script +
                                     ". Use one layout, or leave some out with --skip.");
      }
      files.skip(name, kNotMigration);
      continue;
    }
    const Result<bool> is_found = find_script(files, name, script);
    if (!is_found) return fail(is_found);
    if (!*is_found) continue;
    migrations.push_back({.name = name + script,
                          .path = files.path_of(name + script),
                          .version = nested_version(*layout, name)});
  }
  // All three compare text, not numbers.
  if (*layout != MigrationLayout::drizzle) std::ranges::sort(migrations, {}, &Migration::version);
  return files.finish(*layout, std::move(migrations));
}

}  // namespace quorate
