#include "clients/cli/migrations/migration_files.hpp"

#include <algorithm>
#include <fstream>
#include <utility>

#include "base/util/ascii.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMaxDirectoryEntries = 100'000;
constexpr std::uintmax_t kMaxMigrationBytes = 1024UL * 1024 * 1024;

std::filesystem::path without_slash(const std::filesystem::path& path) {
  return (path / "").lexically_normal().parent_path();
}

std::unexpected<Error> unreadable(const std::filesystem::path& path, std::error_code failure) {
  return fail(ErrorCode::io_error, "Cannot read " + path.string() + ": " + failure.message() + ".");
}

}  // namespace

MigrationFiles::MigrationFiles(std::filesystem::path root, const std::vector<std::string>& left_out)
    : root_(std::move(root)) {
  for (const std::string& name : left_out) left_out_.insert(without_slash(name));
}

Result<FileNames> MigrationFiles::list(const std::string& directory) {
  const std::filesystem::path path = directory.empty() ? root_ : path_of(directory);
  FileNames names;
  std::error_code failure;
  for (const auto& entry : std::filesystem::directory_iterator(path, failure)) {
    if (++entries_ > kMaxDirectoryEntries) {
      return fail(ErrorCode::limit_exceeded, root_.string() + " has more than " +
                                                 std::to_string(kMaxDirectoryEntries) + " files.");
    }
    const std::string own = entry.path().filename().string();
    std::error_code dangling;
    std::string name = directory + own + (entry.is_directory(dangling) ? "/" : "");
    if (own.starts_with('.'))
      skip(std::move(name), "is hidden");
    else if (is_left_out(name))
      skip(std::move(name), "is named by --skip");
    else
      names.push_back(std::move(name));
  }
  if (failure) return unreadable(path, failure);
  std::ranges::sort(names);
  return names;
}

bool MigrationFiles::has(const std::string& name) const {
  std::error_code absent;
  return std::filesystem::exists(path_of(name), absent);
}

bool MigrationFiles::is_left_out(std::string_view name) const {
  const std::filesystem::path path = without_slash(name);
  return left_out_.contains(path) || left_out_.contains(path.filename()) ||
         left_out_.contains(without_slash(root_ / path));
}

void MigrationFiles::skip(std::string name, std::string reason) {
  skipped_.push_back({.name = std::move(name), .reason = std::move(reason)});
}

MigrationDirectory MigrationFiles::finish(MigrationLayout layout,
                                          std::vector<Migration> migrations) {
  std::ranges::sort(skipped_, {}, &SkippedFile::name);
  return {.path = root_.string(),
          .layout = layout,
          .migrations = std::move(migrations),
          .skipped = std::move(skipped_)};
}

bool has_ending(std::string_view name, std::string_view ending) {
  return to_lower(name).ends_with(ending);
}

Result<std::string> read_migration_bytes(const std::filesystem::path& path) {
  std::error_code failure;
  const std::uintmax_t size = std::filesystem::file_size(path, failure);
  if (failure) return unreadable(path, failure);
  if (size > kMaxMigrationBytes)
    return fail(ErrorCode::limit_exceeded, path.string() + " is larger than 1 GiB.");
  std::string bytes(size, '\0');
  if (!std::ifstream(path, std::ios::binary).read(bytes.data(), std::ssize(bytes)))
    return fail(ErrorCode::io_error, "Cannot read " + path.string() + ".");
  return bytes;
}

}  // namespace quorate
