#include "engines/sqlite/connection/sqlite_setup.hpp"

#include <pthread.h>
#include <sqlite3.h>

#include <cstdlib>
#include <ctime>
#include <mutex>
#include <stdexcept>

#include "engines/sqlite/base/mapping_guard.hpp"
#include "engines/sqlite/base/page_cache.hpp"
#include "engines/sqlite/base/request_limits.hpp"
#include "engines/sqlite/functions/regexp.hpp"
#include "engines/sqlite/functions/repeatable.hpp"
#include "engines/sqlite/vectors/vector_functions.hpp"

namespace quorate {
namespace {

// SQLite spills this much with a single write, which must be shorter than 128 KiB. Otherwise,
// SQLite would report a full disk.
constexpr int kSavepointSpillBytes = 120 * 1024;

// Otherwise, `ulimit -s` decides how deep SQLite may recurse, and "unlimited" means 2 MiB.
void set_stack_of_new_threads() {
  constexpr std::size_t kStackBytes = 16UL * 1024 * 1024;
  pthread_attr_t attributes;
  if (pthread_getattr_default_np(&attributes) != 0) return;
  pthread_attr_setstacksize(&attributes, kStackBytes);
  pthread_setattr_default_np(&attributes);
  pthread_attr_destroy(&attributes);
}

// Indexes, constraints and generated columns may use these, so every connection needs them.
int install_libsql_functions(sqlite3* database, char**, const sqlite3_api_routines*) {
  const int code = install_regexp(database);
  return code == SQLITE_OK ? install_vector_functions(database) : code;
}

void prepare_once() {
  set_stack_of_new_threads();
  // Only possible before SQLite is first used. The first two settings are for speed: savepoints
  // keep their undo data in memory up to this size, and memory statistics would take a global lock
  // for every allocation.
  sqlite3_config(SQLITE_CONFIG_STMTJRNL_SPILL, kSavepointSpillBytes);
  sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
  if (install_counted_memory() != SQLITE_OK || install_budgeted_page_cache() != SQLITE_OK)
    throw std::logic_error("SQLite was used before prepare_sqlite(), so requests have no limits.");
  guard_mappings();
  install_repeatable_clock();
  sqlite3_auto_extension(reinterpret_cast<void (*)()>(install_libsql_functions));
  setenv("TZ", "UTC0", 1);
  tzset();
}

}  // namespace

void prepare_sqlite() {
  static std::once_flag once;
  std::call_once(once, prepare_once);
}

void set_temporary_directory(const std::filesystem::path& directory) {
  static std::once_flag once;
  std::call_once(once, [&directory] {
    if (std::getenv("SQLITE_TMPDIR") == nullptr)
      sqlite3_temp_directory = sqlite3_mprintf("%s", directory.c_str());
  });
}

}  // namespace quorate
