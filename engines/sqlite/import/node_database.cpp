#include "engines/sqlite/import/node_database.hpp"

#include <sqlite3.h>

#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/import/plain_database.hpp"
#include "engines/sqlite/import/snapshot_file.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// Whether the state's id is where the row of _cluster_meta has been. Then the file is this node's,
// however it looks to SQL.
bool belongs_to_state(const fs::path& file) {
  if (!fs::exists(pages::state_file_of(file))) return false;
  try {
    pages::StateDatabase state(pages::state_file_of(file), pages::StateDatabase::Access::read);
    std::string id(sizeof(std::uint64_t), '\0');
    format::set_field(id, 0, id.size(), state.id());
    std::string page;
    pages::PageFile(file, pages::PageFile::Access::read).read(state.checkpoint().own_page, page);
    return page.contains(id);
  } catch (const SQLite::Exception&) {
    return false;
  }
}

// Fails with anything but SQLITE_CORRUPT for a file that may be another program's.
std::unique_ptr<pages::PageCopy> open_by_format(const fs::path& file) {
  // A reader could not roll back the journal that another program has left.
  SQLite::Database database = open_own_database(file, true);
  database.exec("PRAGMA writable_schema = ON");
  const std::optional<std::int64_t> format = pages::find_file_format(database);
  if (!pages::is_format_of_pages(format) && belongs_to_state(file))
    throw_damage("_cluster_meta is not as it was written");
  if (!format) return nullptr;
  if (pages::is_later_format(format)) pages::throw_later_format(database, *format);
  if (!pages::is_format_of_pages(format)) throw ThrownError(unconverted_database(file));
  return std::make_unique<pages::PageCopy>(file, pages::load_own_row(database),
                                           pages::find_own_page(database));
}

}  // namespace

Error unconverted_database(const fs::path& file) {
  return {.code = ErrorCode::not_supported,
          .message =
              "Release 0.1 or 0.2 has written " + file.string() +
              ". `quorate serve` upgrades it, if its log and a majority of the nodes are intact. "
              "If only the log is not, move this node's database and log away: it joins again. "
              "Without a majority, run `quorate recover` of that release first."};
}

std::unique_ptr<pages::PageCopy> open_replica(const fs::path& file, const DatabasePolicy& policy) {
  if (has_state(file)) unpack_snapshot(file);
  try {
    return policy.has_own_table ? open_by_format(file) : open_plain_database(file);
  } catch (const SQLite::Exception& failure) {
    // SQLite has no such name, or takes a header that it does not know for a later version's.
    const int code = failure.getErrorCode() & 0xff;
    const bool may_be_damage = code == SQLITE_READONLY || !is_disk_failure(code);
    if (code == SQLITE_CORRUPT || !may_be_damage ||
        (policy.has_own_table && !belongs_to_state(file)))
      throw;
    throw_damage(failure.what());
  }
}

bool is_blank_database(const fs::path& file) {
  SQLite::Database database = open_own_database(file, false);
  return has_no_user_objects(database) &&
         database.execAndGet("PRAGMA user_version").getInt() == 0 &&
         database.execAndGet("PRAGMA application_id").getInt() == 0;
}

Result<void> add_meta(const fs::path& file, const ClusterMeta& meta, const DatabasePolicy& policy) {
  if (!policy.has_own_table) {
    if (system_disk().size_of(file) == 0 || is_blank_database(file))
      return create_plain_database(file, meta);
    return fail(ErrorCode::corrupt,
                file.string() + " has content from another program. Import it.");
  }
  if (meta.applied.index == 0 && is_blank_database(file)) {
    for (const char* suffix : {"-wal", "-shm"})
      throw_if_failed(system_disk().remove(with_suffix(link_target(file), suffix)));
    throw_if_failed(system_disk().open(file, Disk::Access::start_over));
  }
  // Others may have been able to read the file before it became the content of a cluster.
  keep_private(link_target(file));
  SQLite::Database database = open_own_database(file, true);
  use_write_ahead_log(database);
  pages::create_own_table(database);
  remove_database(pages::state_file_of(file));
  return pages::PageCopy::create(file, pages::find_own_page(database), meta);
}

}  // namespace quorate
