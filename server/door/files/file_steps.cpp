#include "server/door/files/file_steps.hpp"

#include <sqlite3.h>

#include <string>

#include "base/files/links.hpp"
#include "base/util/percent_encoding.hpp"
#include "engines/sqlite/connection/sqlite_setup.hpp"

namespace quorate::door {

SQLite::Database open_for_reading(const std::filesystem::path& file, bool with_wal) {
  prepare_sqlite();
  const std::string uri = "file:" + url_encoded_path(std::filesystem::absolute(file).string());
  return {uri + (with_wal ? "" : "?immutable=1"), SQLITE_OPEN_READONLY | SQLITE_OPEN_URI};
}

bool has_wal(const std::filesystem::path& file) {
  std::error_code absent;
  return std::filesystem::file_size(link_target(file) += "-wal", absent) > 0 && !absent;
}

}  // namespace quorate::door
