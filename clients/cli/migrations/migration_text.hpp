// The text of a migration, and its checksums. A file stays the same migration when it is saved with
// other line ends, a byte order mark or another encoding.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "clients/cli/migrations/migration.hpp"

namespace quorate {

enum class MigrationChecksum : std::uint8_t {
  // Quorate's own, in hexadecimal.
  digest,
  // Prisma and Drizzle, in hexadecimal.
  sha256,
  // sqlx, in base64.
  sha384,
  // Flyway: of the lines without their ends, as a signed number.
  crc32,
};

// Returns a migration as UTF-8. A directory grows over years, so `encoding` is only that of the
// files that are not UTF-8. It may be empty.
Result<std::string> decode_migration(std::string_view bytes, const std::string& encoding);

class MigrationText {
 public:
  // `encoding` is as for decode_migration(). Error: the file cannot be read.
  static Result<MigrationText> read(const Migration& migration, const std::string& encoding,
                                    SqlDialect dialect);

  // UTF-8, with the file's own kind of line end turned into LF. Error: it is not valid in its
  // encoding.
  const Result<std::string>& text() const { return text_; }

  // From now on, the checksums are those of this text.
  void identify_by(std::string text);
  // What the history records.
  std::string digest() const;
  // Whether the file has this checksum in any of the forms in which it may have been saved.
  bool matches(MigrationChecksum kind, const std::string& checksum) const;

 private:
  std::string bytes_;
  Result<std::string> text_;
  // What the checksums are of, unless it is `bytes_`.
  std::optional<std::string> identity_;
};

}  // namespace quorate
