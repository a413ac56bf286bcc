// The migrations of a directory, whatever tool laid them out.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

enum class MigrationLayout : std::uint8_t {
  plain,
  goose,
  dbmate,
  // 1_a.up.sql and 1_a.down.sql, as golang-migrate and sqlx write them.
  pairs,
  flyway,
  prisma,
  diesel,
  drizzle,
};

struct Migration {
  enum class Kind : std::uint8_t {
    versioned,
    // Runs again whenever it has changed.
    repeatable,
    // Takes the place of all migrations up to its version, in a database without a history.
    baseline,
    // Written in a programming language, so only its own tool can run it.
    program,
  };

  // Its name in the history: the path below the directory, but for Flyway the file's name alone.
  std::string name;
  std::filesystem::path path;
  // What the tool's history calls it. Empty if it has no version.
  std::string version = {};
  Kind kind = Kind::versioned;
  // Why it must not run. This does not matter once it has been applied.
  std::string objection = {};
};

struct SkippedFile {
  std::string name;
  // Follows the name in a sentence: "undoes a migration".
  std::string reason;
};

struct MigrationDirectory {
  std::string path;
  MigrationLayout layout = MigrationLayout::plain;
  // In the order in which they run.
  std::vector<Migration> migrations = {};
  std::vector<SkippedFile> skipped = {};
};

inline constexpr const char* kUndoes = "undoes a migration";
inline constexpr const char* kNotMigration = "is not a migration";

// The error for a file that stops the whole run before it has begun.
inline std::unexpected<Error> refuse_file(const std::string& name, const std::string& why) {
  return fail(ErrorCode::malformed_request, name + ": " + why + " Nothing was applied.");
}

}  // namespace quorate
