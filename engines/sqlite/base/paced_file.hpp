// Sends what SQLite writes to the disk bit by bit. A single large fsync at the end would hold up
// those of the log, for which clients wait.
#pragma once

#include <sqlite3.h>

#include <cstddef>

namespace quorate {

// From now on, syncs the file whenever a thread has written so much to files like it. The file must
// be open, and be a database of the system's VFS.
template <std::size_t StepBytes>
void sync_in_steps(sqlite3_file* file) {
  static const sqlite3_io_methods* const system = file->pMethods;
  static const sqlite3_io_methods paced = [] {
    sqlite3_io_methods methods = *system;
    methods.xWrite = [](sqlite3_file* self, const void* bytes, int size, sqlite3_int64 at) {
      thread_local std::size_t unsynced = 0;
      const int code = system->xWrite(self, bytes, size, at);
      unsynced += static_cast<std::size_t>(size);
      if (code != SQLITE_OK || unsynced < StepBytes) return code;
      unsynced = 0;
      return system->xSync(self, SQLITE_SYNC_NORMAL);
    };
    return methods;
  }();
  file->pMethods = &paced;
}

}  // namespace quorate
