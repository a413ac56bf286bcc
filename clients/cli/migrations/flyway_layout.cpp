// Flyway's names: V1.2__users.sql, U1.2__users.sql, B2__all.sql and R__views.sql.
#include <algorithm>
#include <array>
#include <optional>
#include <tuple>

#include "base/util/ascii.hpp"
#include "clients/cli/migrations/migration_layouts.hpp"
#include "clients/cli/migrations/migration_names.hpp"
#include "clients/cli/migrations/migration_versions.hpp"

namespace quorate {
namespace {

struct FlywayName {
  char prefix = 'V';
  std::string version;
};

std::optional<FlywayName> parse_flyway_name(const std::string& name) {
  const std::string stem = std::filesystem::path(name).stem().string();
  const std::string head = stem.substr(0, stem.find("__"));
  if (head == "R" && stem != head) return FlywayName{.prefix = 'R', .version = ""};
  const bool is_valid = head.size() > 1 && std::string_view("VUB").contains(upper_char(head[0])) &&
                        is_digit(head[1]) && is_digit(head.back()) &&
                        head.find_first_not_of("0123456789._", 1) == std::string::npos;
  if (!is_valid) return std::nullopt;
  return FlywayName{.prefix = upper_char(head[0]), .version = canonical_version(head.substr(1))};
}

bool is_flyway_callback(std::string_view name) {
  return std::ranges::any_of(std::array<std::string_view, 3>{"before", "after", "create"},
                             [name](std::string_view start) {
                               return name.starts_with(start) && is_letter(name[start.size()]) &&
                                      name[start.size()] == upper_char(name[start.size()]);
                             });
}

bool is_flyway_program(std::string_view name) {
  constexpr std::array<std::string_view, 9> kEndings{".java", ".kt",  ".scala", ".py", ".sh",
                                                     ".bash", ".ps1", ".bat",   ".cmd"};
  return std::ranges::any_of(kEndings, [name](auto ending) { return name.ends_with(ending); });
}

void add_flyway_file(MigrationFiles& files, const std::string& path, std::vector<Migration>& to) {
  const std::string name = std::filesystem::path(path).filename().string();
  const std::optional<FlywayName> parsed = parse_flyway_name(name);
  const bool is_sql = has_ending(name, ".sql");
  if (!is_sql && !(parsed && is_flyway_program(name))) return files.skip(path, kNotMigration);
  if (parsed ? parsed->prefix == 'U' || has_ending(name, ".down.sql")
             : is_down_file(name, {}).value_or(false))
    return files.skip(path, kUndoes);
  if (is_flyway_callback(name)) return files.skip(path, "is a callback of Flyway");
  Migration& migration = to.emplace_back(Migration{.name = name, .path = files.path_of(path)});
  if (!parsed) {
    migration.objection =
        "Other files here have Flyway's names, such as V1__users.sql with two underscores, so this "
        "one has no place in their order. Rename it, or leave it out with --skip.";
    return;
  }
  migration.version = parsed->version;
  if (parsed->prefix == 'R') migration.kind = Migration::Kind::repeatable;
  if (parsed->prefix == 'B') migration.kind = Migration::Kind::baseline;
  if (!is_sql) migration.kind = Migration::Kind::program;
}

}  // namespace

bool is_flyway_migration(const std::string& name) {
  const std::optional<FlywayName> parsed = parse_flyway_name(name);
  // Flyway accepts V1.sql, but such a name says too little about its neighbours.
  return parsed && parsed->prefix != 'U' && name.contains("__") && has_ending(name, ".sql");
}

Result<MigrationDirectory> read_flyway_layout(MigrationFiles& files, const FileNames& top) {
  std::vector<Migration> migrations;
  FileNames paths = top;
  for (std::size_t i = 0; i < paths.size(); ++i) {
    if (!paths[i].ends_with('/')) {
      add_flyway_file(files, paths[i], migrations);
      continue;
    }
    const Result<FileNames> below = files.list(paths[i]);
    if (!below) return fail(below);
    paths.insert(paths.end(), below->begin(), below->end());
  }
  // Repeatable ones come last, by their descriptions, in which an underscore is a space.
  std::ranges::sort(migrations, {}, [](const Migration& migration) {
    std::string description = migration.path.stem().string();
    std::ranges::replace(description, '_', ' ');
    return std::tuple(migration.version.empty(), natural_key(migration.version), description);
  });
  const auto twin = std::ranges::adjacent_find(migrations, {}, &Migration::name);
  if (twin != migrations.end()) {
    return refuse_file(
        twin->path.string(),
        (twin + 1)->path.string() + " has the same name. Name the directory of one database only.");
  }
  return files.finish(MigrationLayout::flyway, std::move(migrations));
}

}  // namespace quorate
