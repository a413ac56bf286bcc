#include "engines/sqlite/read/checked_reader.hpp"

#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {

// A moment is kept only for queries, and a thousand copies of all checksums would fill the memory.
Result<QueryResult> CheckedReader::query(const Query& query) {
  if (query.moment != 0) pinned_.reset();
  return SqliteReader::query(query);
}

Result<Position> CheckedReader::pin() {
  return guarded([this] {
    Result<Position> position = SqliteReader::pin();
    if (position) pinned_.emplace(*copy_);
    if (position || position.error().code != ErrorCode::corrupt) return position;
    // A page that fails its checksum has another code. So an application has broken the schema on
    // every node, and no copy is to blame.
    const std::lock_guard lock(copy_->mutex);
    if (copy_->row.sqlite_version == pages::kApplicationsSqlite)
      position.error().code = ErrorCode::sql_error;
    return position;
  });
}

void CheckedReader::unpin() {
  pinned_.reset();
  SqliteReader::unpin();
}

Result<ContentDigest> CheckedReader::content_digest() {
  return guarded([this]() -> Result<ContentDigest> {
    std::optional<pages::PinnedCopy> briefly;
    pages::PinnedCopy& copy = pinned_ ? *pinned_ : briefly.emplace(*copy_);
    copy.for_each_page([](std::string_view) {});
    copy.state().check_pages();
    Result<ContentDigest> content = SqliteReader::content_digest();
    // Sound pages are the same on every node, so no other copy is better.
    if (!content && content.error().code == ErrorCode::corrupt)
      content = ContentDigest{.tables = {{std::string(kFaults), {.rows = 1}}}};
    if (content) copy.state().add_digests(copy.row().progress.elapsed_us, *content);
    return content;
  });
}

}  // namespace quorate
