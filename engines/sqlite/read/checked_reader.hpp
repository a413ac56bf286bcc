// Reads all content of a copy, and first checks each page against its checksum.
#pragma once

#include <memory>
#include <optional>

#include "engines/sqlite/pages/copy/pinned_copy.hpp"
#include "engines/sqlite/read/sqlite_reader.hpp"

namespace quorate {

class CheckedReader final : public SqliteReader {
 public:
  // Throws SQLite::Exception.
  CheckedReader(std::shared_ptr<const DatabaseFile> file,
                std::shared_ptr<pages::CommittedCopy> copy)
      : SqliteReader(std::move(file)), copy_(std::move(copy)) {}

  Result<QueryResult> query(const Query& query) override;
  // Rows, pages and state are of the same entry if the engine commits nothing during this call.
  Result<Position> pin() override;
  void unpin() override;
  Result<ContentDigest> content_digest() override;

 private:
  const std::shared_ptr<pages::CommittedCopy> copy_;
  std::optional<pages::PinnedCopy> pinned_;
};

}  // namespace quorate
