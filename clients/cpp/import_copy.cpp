#include "clients/cpp/import_copy.hpp"

#include <cstdlib>
#include <string>
#include <system_error>

#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "engines/sqlite/import/application_mark.hpp"
#include "engines/sqlite/import/file_checks.hpp"
#include "engines/sqlite/import/foreign_database.hpp"

namespace quorate {
namespace {

// A connection in WAL mode always holds a lock, and any other one during a transaction.
Result<void> check_not_in_use(const std::filesystem::path& file) {
  const File opened(file, O_RDONLY);
  struct flock all = {};
  all.l_type = F_WRLCK;
  if (::fcntl(opened.descriptor(), F_GETLK, &all) != 0 || all.l_type == F_UNLCK) return {};
  return fail(ErrorCode::precondition_failed,
              "A program has " + file.string() +
                  " open. Stop it first, or import a copy made with SQLite's VACUUM INTO.");
}

}  // namespace

Result<ImportCopy> ImportCopy::of(const std::filesystem::path& file, bool is_for_mount) {
  if (auto unused = check_not_in_use(file); !unused) return fail(unused);
  // The server could not tell any more once SQLite has written to the copy.
  for (const auto check : {check_whole_file, check_whole_journal, check_no_cksumvfs}) {
    if (const Result<void> passed = check(file); !passed)
      return fail(passed.error().code,
                  "Cannot import " + file.string() + ". " + passed.error().message);
  }
  const char* const temporary = std::getenv("TMPDIR");
  std::string directory =
      std::string(temporary == nullptr ? "/var/tmp" : temporary) + "/quorate-import-XXXXXX";
  if (::mkdtemp(directory.data()) == nullptr) return file_error("create", directory);
  ImportCopy copy(directory);
  for (const char* suffix : {"", "-wal", "-journal"}) {
    // SQLite follows links before it names these files.
    const std::filesystem::path source = with_suffix(link_target(file), suffix);
    const std::filesystem::path target = with_suffix(copy.path(), suffix);
    std::error_code error;
    if (!std::filesystem::exists(source, error) && !error && *suffix != '\0') continue;
    if (std::filesystem::copy_file(source, target, error))
      std::filesystem::permissions(target, std::filesystem::perms::owner_all, error);
    if (!error) continue;
    return fail(ErrorCode::io_error, "Cannot copy " + source.string() + " to " + directory + ": " +
                                         error.message() + ". TMPDIR names another directory.");
  }
  Result<void> done = check_not_in_use(file);
  if (done) done = take_in_journal(copy.path());
  if (done && is_for_mount) done = mark_as_applications(copy.path());
  if (!done) return fail(done);
  return copy;
}

ImportCopy::~ImportCopy() {
  std::error_code ignored;
  if (!directory_.empty()) std::filesystem::remove_all(directory_, ignored);
}

}  // namespace quorate
