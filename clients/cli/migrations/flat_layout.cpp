// Directories with one file, or one pair of files, for each migration.
#include <algorithm>

#include "base/text/line_ends.hpp"
#include "base/util/ascii.hpp"
#include "clients/cli/migrations/migration_layouts.hpp"
#include "clients/cli/migrations/migration_names.hpp"
#include "clients/cli/migrations/migration_text.hpp"
#include "clients/cli/migrations/migration_versions.hpp"
#include "clients/cli/migrations/migration_words.hpp"

namespace quorate {
namespace {

// Whether it starts as these tools want: 1_users.sql, 1.sql or 1.up.sql, but not 1.2_users.sql.
bool has_whole_number(const std::string& name) {
  const std::string_view rest = std::string_view(name).substr(leading_digits(name).size());
  return rest.size() < name.size() && rest.size() > 1 &&
         (rest[0] == '_' || (rest[0] == '.' && !is_digit(rest[1])));
}

// Returns the tool whose Up marker the file has. A file that cannot be read is reported later.
MigrationLayout layout_by_marker(const std::filesystem::path& path, const std::string& encoding) {
  const std::string bytes = read_migration_bytes(path).value_or("");
  const std::string text = decode_migration(bytes, encoding).value_or(bytes);
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view line = trim_blanks(take_line(rest).text);
    if (!line.starts_with("--")) continue;
    const std::vector<std::string> words = words_of(line);
    if (words.size() < 2 || words[1] != "up") continue;
    if (words[0] == "goose" && line.contains('+')) return MigrationLayout::goose;
    if (words[0] == "migrate" && line.contains(':')) return MigrationLayout::dbmate;
  }
  return MigrationLayout::plain;
}

// Files that no one tool would accept as they are count as plain.
MigrationLayout find_flat_layout(const MigrationFiles& files, const FileNames& sql,
                                 const std::string& encoding) {
  std::set<MigrationLayout> signs;
  for (const std::string& name : sql) {
    const MigrationLayout sign = has_ending(name, ".up.sql")
                                     ? MigrationLayout::pairs
                                     : layout_by_marker(files.path_of(name), encoding);
    if ((sign != MigrationLayout::plain || is_digit(name[0])) && !has_whole_number(name))
      return MigrationLayout::plain;
    if (sign != MigrationLayout::plain) signs.insert(sign);
  }
  return signs.size() == 1 ? *signs.begin() : MigrationLayout::plain;
}

// Returns true if the names, the first of which has the lower number, may be meant the other way
// round or as one version: 002 and 0015, timestamps of different precision, or 1 and 01.
bool is_order_in_doubt(const Migration& first, const Migration& second) {
  constexpr std::size_t kDateDigits = 8;
  const std::string_view low = leading_digits(first.name);
  const std::string_view high = leading_digits(second.name);
  if (low.empty() || high.empty() || low.size() == high.size()) return false;
  if (first.version == second.version) return true;
  return high < low && (high.starts_with('0') || low.size() >= kDateDigits);
}

void object_to_doubtful_order(std::vector<Migration>& migrations) {
  for (std::size_t i = 1; i < migrations.size(); ++i) {
    if (!is_order_in_doubt(migrations[i - 1], migrations[i])) continue;
    migrations[i].objection = "It is not clear whether it comes before or after " +
                              migrations[i - 1].name +
                              ". Give the two different numbers with equally many digits.";
  }
}

}  // namespace

Result<MigrationDirectory> read_flat_layout(MigrationFiles& files, const FileNames& top,
                                            const std::string& encoding) {
  FileNames sql = top;
  std::erase_if(sql, [](const std::string& name) { return !has_ending(name, ".sql"); });
  const MigrationLayout layout = find_flat_layout(files, sql, encoding);
  std::vector<Migration> migrations;
  for (const std::string& name : top) {
    Migration migration{.name = name,
                        .path = files.path_of(name),
                        .version = canonical_version(leading_digits(name))};
    if (layout == MigrationLayout::goose && has_whole_number(name) && name.ends_with(".go") &&
        !name.ends_with("_test.go")) {
      migration.kind = Migration::Kind::program;
    } else if (!has_ending(name, ".sql")) {
      files.skip(name, kNotMigration);
      continue;
    } else if (!has_ending(name, ".up.sql")) {
      const Result<bool> is_down = is_down_file(name, sql);
      if (is_down.value_or(false)) {
        files.skip(name, kUndoes);
        continue;
      }
      if (!is_down) migration.objection = is_down.error().message;
    }
    if (layout != MigrationLayout::plain && migration.version.empty() &&
        migration.objection.empty())
      files.skip(name, "has no version");
    else
      migrations.push_back(std::move(migration));
  }
  // dbmate goes by the names alone, in whose order they are already.
  if (layout != MigrationLayout::dbmate) {
    std::ranges::sort(migrations, {}, [](const Migration& migration) {
      return std::pair(natural_key(migration.path.stem().string()), migration.name);
    });
  }
  if (layout == MigrationLayout::plain) object_to_doubtful_order(migrations);
  return files.finish(layout, std::move(migrations));
}

}  // namespace quorate
