#include "engines/sqlite/read/database_inspection.hpp"

#include <SQLiteCpp/SQLiteCpp.h>
#include <sqlite3.h>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/import/node_database.hpp"
#include "engines/sqlite/import/plain_database.hpp"
#include "engines/sqlite/pages/files/page_file.hpp"
#include "engines/sqlite/pages/state/state_database.hpp"
#include "engines/sqlite/schema/schema.hpp"

namespace quorate {
namespace {

// A copy whose state is lost can still be looked at.
void add_state(const std::filesystem::path& file, const pages::OwnRow& row,
               InspectedDatabase& found) {
  [[maybe_unused]] const Result<void> added = guarded([&]() -> Result<void> {
    pages::StateDatabase state(pages::state_file_of(file), pages::StateDatabase::Access::read);
    if (state.id() != row.state_id) return {};
    state.load(*found.meta);
    state.add_digests(row.progress.elapsed_us, found.content);
    return {};
  });
}

std::uint64_t digest_of_pages(const std::filesystem::path& file, PageNumber own_page) {
  pages::PageFile pages(file, pages::PageFile::Access::read);
  std::string first_page;
  pages.read(1, first_page);
  return pages.compute_checksums(pages::layout_of(first_page, own_page)).digest();
}

bool has_table(SQLite::Database& database, const std::string& schema, const std::string& table) {
  SQLite::Statement found(database, "SELECT 1 FROM " + schema + ".sqlite_master WHERE name = ?");
  found.bind(1, table);
  return found.executeStep() || table == "sqlite_sequence";
}

}  // namespace

Result<InspectedDatabase> inspect_database(const std::filesystem::path& file) {
  return guarded([&]() -> Result<InspectedDatabase> {
    SQLite::Database database = open_own_database(file, false);
    if (auto sound = check_soundness(database); !sound) return fail(sound);
    InspectedDatabase found{.content = digest_content(database)};
    const std::optional<std::int64_t> format = pages::find_file_format(database);
    if (pages::is_later_format(format)) pages::throw_later_format(database, *format);
    if (format && !pages::is_format_of_pages(format)) return fail(unconverted_database(file));
    const std::optional<pages::OwnRow> row =
        format ? pages::load_own_row(database) : find_plain_row(file);
    if (!row) return found;
    found.meta = meta_of(*row);
    add_state(file, *row, found);
    found.has_changed_pages =
        digest_of_pages(file, format ? pages::find_own_page(database) : 0) != row->pages_digest;
    return found;
  });
}

Result<std::uint64_t> count_missing_rows(const std::filesystem::path& file,
                                         const std::filesystem::path& other,
                                         const std::string& table) {
  return guarded([&]() -> Result<std::uint64_t> {
    SQLite::Database database = open_own_database(file, false);
    SQLite::Statement attach(database, "ATTACH ? AS other");
    attach.bind(1, std::filesystem::absolute(other).string());
    attach.exec();
    if (!has_table(database, "other", table)) return 0;
    std::string rows = "SELECT * FROM other." + quoted_name(table);
    if (has_table(database, "main", table))
      rows += " EXCEPT SELECT * FROM main." + quoted_name(table);
    const std::string count = "SELECT count(*) FROM (" + rows + ")";
    return static_cast<std::uint64_t>(database.execAndGet(count).getInt64());
  });
}

}  // namespace quorate
