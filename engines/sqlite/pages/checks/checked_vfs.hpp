// A VFS (https://sqlite.org/vfs.html) over the system's that checks each page of one database in
// WAL mode as it comes from the file or from the write-ahead log. Pages in a connection's cache are
// not checked again. Reading a wrong page fails with SQLITE_IOERR_DATA.
//
// Threads: any. The VFS must outlive its connections.
#pragma once

#include <sqlite3.h>

#include <filesystem>
#include <memory>
#include <string>

#include "engines/sqlite/pages/checks/page_ledger.hpp"

namespace quorate::pages {

class CheckedVfs {
 public:
  enum class Check : std::uint8_t {
    // For readers of a node's database, whose writer keeps the ledger.
    ledger,
    // For a state database (page_stamp.hpp). Pages that are written get stamps, and go into the
    // ledger.
    stamps,
    // These two write like `stamps`. One reads pages as they are, the other mends a flipped bit.
    adding_stamps,
    mending_stamps,
  };

  // Returns the one that all connections of this process to the file share.
  static std::shared_ptr<CheckedVfs> of(const std::filesystem::path& file, Check check);

  // Returns the applied index of a plain database as the connection's last transaction saw it. The
  // connection must have been opened with Check::ledger.
  static std::uint64_t stamped_index(sqlite3* connection);

  explicit CheckedVfs(Check check);
  ~CheckedVfs();
  CheckedVfs(const CheckedVfs&) = delete;
  CheckedVfs& operator=(const CheckedVfs&) = delete;

  const std::string& name() const { return name_; }
  PageLedger& ledger() { return ledger_; }

 private:
  static int open(sqlite3_vfs* vfs, const char* name, sqlite3_file* file, int flags, int* granted);

  const Check check_;
  PageLedger ledger_;
  const std::string name_;
  sqlite3_vfs* const system_;
  sqlite3_vfs vfs_;
};

}  // namespace quorate::pages
