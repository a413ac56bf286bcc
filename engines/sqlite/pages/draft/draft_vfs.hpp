// A VFS (https://sqlite.org/vfs.html) through which one connection sees a draft as its database,
// with a rollback journal that is never durable. Temporary files are the system's.
//
// Threads: that connection's.
#pragma once

#include <sqlite3.h>

#include <optional>
#include <string>

#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/pages/draft/draft.hpp"

namespace quorate::pages {

class DraftVfs {
 public:
  // The draft must outlive the VFS, and the VFS the connection.
  DraftVfs(Draft& draft, const std::filesystem::path& database);
  ~DraftVfs();
  DraftVfs(const DraftVfs&) = delete;
  DraftVfs& operator=(const DraftVfs&) = delete;

  const std::string& name() const { return name_; }
  // Looks at the connection's guard now and then.
  void report_to(RequestGuard& guard) { guard_ = &guard; }

  // The first failure to read or write. SQLite reports it with less detail, or not at all. The
  // connection must not be used any more.
  const std::optional<Error>& failure() const { return failure_; }

 private:
  struct File;

  static int open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* granted);
  static const sqlite3_io_methods& methods();
  template <typename Work>
  static int attempt(sqlite3_file* file, Work work);
  int read_database(char* out, std::size_t size, std::uint64_t at);
  int read_journal(char* out, std::size_t size, std::uint64_t at);

  Draft& draft_;
  RequestGuard* guard_ = nullptr;
  SpillFile journal_;
  sqlite3_vfs* const system_;
  const std::string name_;
  sqlite3_vfs vfs_;
  std::optional<Error> failure_;
  std::string bytes_;
};

}  // namespace quorate::pages
