#include "engines/sqlite/import/plain_database.hpp"

#include <sqlite3.h>

#include "base/files/file.hpp"
#include "base/files/links.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/pages/copy/page_copy.hpp"
#include "engines/sqlite/pages/layout/header_stamp.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

// Closing a descriptor releases the locks of all connections of this process. Without a write-ahead
// log, there is none.
std::string read_header(const fs::path& file) {
  std::string page;
  if (system_disk().size_of(with_suffix(link_target(file), "-wal"))) {
    pages::PageFile(file, pages::PageFile::Access::read).read(1, page);
    return page;
  }
  const auto opened = system_disk().open(file, Disk::Access::read);
  throw_if_failed(opened);
  throw_if_failed((*opened)->read(0, format::kHeaderBytes, page));
  page.resize(format::kHeaderBytes);
  return page;
}

// Even a read needs the WAL index, which is a file of 32 KiB. If the disk is full, this returns a
// connection that has the index in memory. Those that this process opens meanwhile share it, and
// other processes are locked out until the last one closes (https://sqlite.org/vfs.html).
std::optional<SQLite::Database> index_in_memory_if_full(const fs::path& file) {
  constexpr std::uintmax_t kFullBytes = 2UL * 1024 * 1024;
  std::error_code unknown;
  if (fs::space(file, unknown).available >= kFullBytes || system_disk().size_of(file) == 0)
    return std::nullopt;
  SQLite::Database database = open_own_database(file, true, "unix-excl");
  // The connections that follow report any failure.
  database.tryExec("PRAGMA busy_timeout = 0; PRAGMA schema_version");
  return database;
}

// VACUUM erases the stamp. The state's checkpoint tells what it was, if the files were closed in
// order. Only then has SQLite removed the state's write-ahead log.
std::unique_ptr<pages::PageCopy> open_rewritten(const fs::path& file) {
  if (!fs::exists(pages::state_file_of(file)) ||
      fs::exists(with_suffix(link_target(pages::state_file_of(file)), "-wal")))
    pages::throw_missing_stamp();
  pages::OwnRow stamp{.format = ClusterFormat::databases};
  {
    pages::StateDatabase state(pages::state_file_of(file), pages::StateDatabase::Access::read);
    const pages::Checkpoint checkpoint = state.checkpoint();
    stamp.progress.applied.index = checkpoint.progress.applied.index;
    stamp.pages_digest = checkpoint.pages_digest;
    stamp.state_id = state.id();
  }
  if (Connection reading(file, Connection::Access::read); !check_for_damage(reading.database()))
    pages::throw_missing_stamp();
  return pages::PageCopy::open_unstamped(file, std::move(stamp));
}

}  // namespace

std::unique_ptr<pages::PageCopy> open_plain_database(const fs::path& file) {
  const std::optional<std::uint64_t> size = system_disk().size_of(file);
  if (size == 0) return nullptr;
  const auto index = index_in_memory_if_full(file);
  const auto state_index = index_in_memory_if_full(pages::state_file_of(file));
  const std::string header = read_header(file);
  if (auto stamp = pages::load_header_stamp(header))
    return std::make_unique<pages::PageCopy>(file, std::move(*stamp), 0);
  // A power failure may keep the size of the first page without its content.
  if (size > pages::empty_first_page().size() ||
      header.find_first_not_of('\0') != std::string::npos)
    return open_rewritten(file);
  throw_if_failed(system_disk().open(file, Disk::Access::start_over));
  return nullptr;
}

// The page comes last. All of it that is not zero lies in one sector.
Result<void> create_plain_database(const fs::path& file, const ClusterMeta& meta) {
  const fs::path target = link_target(file);
  for (const char* suffix : {"-wal", "-shm"})
    throw_if_failed(system_disk().remove(with_suffix(target, suffix)));
  const auto opened = system_disk().open(file, Disk::Access::start_over);
  if (!opened) return fail(opened);
  keep_private(target);
  std::string page = pages::empty_first_page();
  const pages::PageLayout layout = pages::layout_of(page, 0);
  pages::Checksums checksums;
  checksums.set(1, pages::checksum_of(1, page));
  const pages::OwnRow row{.cluster_id = meta.cluster_id,
                          .node_id = meta.node_id,
                          .role = meta.role,
                          .progress = pages::progress_of(meta),
                          .state_id = pages::new_state_id(layout),
                          .pages_digest = checksums.digest(),
                          .sqlite_version = SQLITE_VERSION_NUMBER,
                          .format = ClusterFormat::databases};
  const pages::FirstState first{
      .checkpoint = pages::checkpoint_of(row, layout, checksums),
      .checksums = checksums,
      .change = {.membership = meta.membership, .accounts = meta.accounts}};
  if (auto created = pages::StateDatabase::create(pages::state_file_of(file), row.state_id,
                                                  row.format, &first);
      !created)
    return created;
  pages::put_header_stamp(page, row);
  if (auto written = (*opened)->write(0, page); !written) return written;
  return (*opened)->sync();
}

// Opening the database creates the write-ahead log, so there is none if the creation was cut short.
Result<void> finish_plain_creation(const fs::path& file) {
  if (system_disk().size_of(file) != pages::empty_first_page().size() ||
      system_disk().size_of(with_suffix(link_target(file), "-wal")))
    return {};
  const auto opened = system_disk().open(file, Disk::Access::write);
  return opened ? (*opened)->sync() : fail(opened);
}

std::optional<pages::OwnRow> find_plain_row(const fs::path& file) {
  if (system_disk().size_of(file).value_or(0) == 0 || !fs::exists(pages::state_file_of(file)))
    return std::nullopt;
  const std::optional<pages::OwnRow> stamp = pages::load_header_stamp(read_header(file));
  if (!stamp) return std::nullopt;
  pages::StateDatabase state(pages::state_file_of(file), pages::StateDatabase::Access::read);
  if (state.id() != stamp->state_id) return std::nullopt;
  return pages::with_header_stamp(state.checkpoint().row, *stamp);
}

}  // namespace quorate
