// Recognizes the comments that divide a migration file into sections.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate {

enum class MigrationMarker : std::uint8_t {
  // An ordinary comment, or an option that changes nothing here.
  none,
  // Annotations of goose, dbmate, sql-migrate, rambler and Play.
  up,
  down,
  statement_begin,
  statement_end,
  // One that is misspelled, or that would change the SQL.
  unsupported,
  // MyBatis and tern: the way up is everything above it.
  divider,
  // Nothing but a direction, such as "-- Up" or "-- == Down migration ==".
  up_heading,
  down_heading,
  // Likewise "-- Rollback" or "-- Undo", which also introduce notes at the top of a file.
  undo_heading,
  // A sentence that starts with the direction, such as "-- Down: drop the table", or one word and
  // the direction.
  up_remark,
  down_remark,
};

// `comment` is the text of one comment, with its "--" or "/*".
MigrationMarker read_marker(std::string_view comment);

// Whether only a migration tool would write such a comment.
constexpr bool is_annotation(MigrationMarker marker) {
  return marker >= MigrationMarker::up && marker <= MigrationMarker::divider;
}

}  // namespace quorate
