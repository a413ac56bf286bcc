// SQLite writes each frame of its write-ahead log with two system calls. While an instance of this
// exists, the frames of a commit are written together instead.
//
// Threads: the one that commits.
#pragma once

#include <sqlite3.h>

#include <optional>
#include <string>

#include "engines/sqlite/format/wal_layout.hpp"

namespace quorate::pages {

class GatheredFrames {
 public:
  // To be created right before a COMMIT on this connection, and destroyed after it. Does nothing
  // unless the connection has a WAL that has had a commit. `buffer` is only kept for its capacity.
  GatheredFrames(sqlite3* connection, std::string& buffer);
  GatheredFrames(const GatheredFrames&) = delete;
  GatheredFrames& operator=(const GatheredFrames&) = delete;
  // What a failed commit has left unwritten is dropped.
  ~GatheredFrames();

  // Must follow a COMMIT that has succeeded. Throws if any of it is still unwritten.
  void check_written() const;

 private:
  // SQLite passes the file to its methods, and the file points here.
  struct Methods {
    sqlite3_io_methods replaced;
    GatheredFrames* owner;
  };

  static GatheredFrames& owner_of(sqlite3_file* file);
  // Calls a method of the file, after writing what has been gathered.
  template <auto Method, typename... Arguments>
  static int after_flush(sqlite3_file* file, Arguments... arguments);
  int write(std::string_view bytes, sqlite3_int64 at);
  int flush();

  std::string& gathered_;
  sqlite3_file* file_ = nullptr;
  const sqlite3_io_methods* system_ = nullptr;
  Methods methods_{};
  // Where the gathered bytes belong.
  sqlite3_int64 at_ = 0;
  format::WalLayout layout_;
  ByteRanges received_;
  // The first frame that was marked as a commit.
  std::optional<std::uint64_t> marked_;
};

}  // namespace quorate::pages
