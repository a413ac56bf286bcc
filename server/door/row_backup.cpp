#include "server/door/row_backup.hpp"

#include "base/files/file.hpp"
#include "engines/sqlite/import/database_copy.hpp"
#include "server/door/files/file_steps.hpp"
#include "server/door/rows/row_replay.hpp"
#include "server/door/stored_node.hpp"

namespace quorate::door {

Result<bool> convert_row_snapshot(const std::filesystem::path& file, const Digest& digest,
                                  const std::function<Result<void>(const TakeRows&)>& replay) {
  if (!is_file_of_rows(file)) return false;
  const auto convert = [&]() -> Result<void> {
    // Installing a snapshot checks it.
    const std::filesystem::path log = with_suffix(file, "-log");
    if (auto moved = quorate::rename_durably(file, with_suffix(log, ".snapshot")); !moved)
      return moved;
    const auto opened = RowReplay::open(file, log, {});
    if (!opened) return fail(opened);
    RowReplay& rows = **opened;
    if (rows.meta().digest != digest)
      return fail(ErrorCode::corrupt, "A file of its snapshot belongs to another one.");
    const auto take = [&rows](const Entry& entry) -> Result<bool> {
      if (rows.has_pages()) return false;
      const Result<void> added = rows.add(entry);
      return added ? Result<bool>(true) : fail(added);
    };
    if (auto replayed = replay(take); !replayed) return replayed;
    return rows.has_pages() ? Result<void>() : rows.switch_alone();
  };
  Result<void> converted = convert();
  if (converted) return true;
  // An older snapshot may take its place.
  const ErrorCode code = converted.error().code;
  if (code == ErrorCode::quarantined || code == ErrorCode::sql_error)
    converted.error().code = ErrorCode::corrupt;
  return fail(converted);
}

}  // namespace quorate::door
