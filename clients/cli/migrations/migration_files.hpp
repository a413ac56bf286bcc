// Lists and reads the files of a directory of migrations.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "clients/cli/migrations/migration.hpp"

namespace quorate {

// Paths below the root, in order. Those of directories end with "/".
using FileNames = std::vector<std::string>;

class MigrationFiles {
 public:
  // `left_out` are names or paths that the user has excluded.
  MigrationFiles(std::filesystem::path root, const std::vector<std::string>& left_out);

  // Lists the root or a directory below it. Hidden and excluded entries are skipped, and so noted.
  Result<FileNames> list(const std::string& directory = "");
  bool has(const std::string& name) const;
  std::filesystem::path path_of(const std::string& name) const { return root_ / name; }
  bool is_left_out(std::string_view name) const;

  void skip(std::string name, std::string reason);
  // Returns the migrations together with all that was skipped.
  MigrationDirectory finish(MigrationLayout layout, std::vector<Migration> migrations);

 private:
  std::filesystem::path root_;
  std::set<std::filesystem::path> left_out_;
  std::vector<SkippedFile> skipped_;
  std::size_t entries_ = 0;
};

// Whether the name ends so, in any case. `ending` is in lower case.
bool has_ending(std::string_view name, std::string_view ending);

// Returns the file as it is stored. Errors: io_error, limit_exceeded.
Result<std::string> read_migration_bytes(const std::filesystem::path& path);

}  // namespace quorate
