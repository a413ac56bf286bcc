// How a URL path identifies a row: by the values of its primary key, in key order, or by its row
// id if the table has no primary key. The parts are separated by commas and percent-encoded one by
// one, so a comma within a part is %2C.
//
// - `42` is the integer 42 (signed 64-bit, no leading zeros). It also finds "42" in a text column.
// - `9.99` is a number too, as in a filter: see url_value.hpp and RowKey.
// - `text:42` is the text "42", for columns that distinguish it from the number. The prefix is
//   also needed for the empty text, "." and "..".
// - `base64:AAE%3D` is a BLOB.
// - Any other part is text, such as `a%2Fb`.
//
// The colon of a prefix is not percent-encoded. An encoded colon belongs to the text.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/data/value.hpp"
#include "base/util/error.hpp"
#include "protocol/sql/table_description.hpp"

namespace quorate {

// Parses a path segment whose percent escapes are valid. Numbers other than integers stay text,
// which a column with a type converts. Error: malformed_request if there are not exactly `parts`
// parts, or for invalid base64.
Result<Row> parse_row_id(std::string_view encoded, std::size_t parts);

// The values that identify a row of one table.
struct RowKey {
  RowKey() = default;
  RowKey(Row key) : values(std::move(key)), as_text(values) {}

  Row values;
  // Differs where a path has a number such as 9.99 for a column without a type. Paths of release
  // 0.3 meant the text by that, so they name the row with this key if none has `values`.
  Row as_text;
};

// Like parse_row_id(), for the key of this table.
Result<RowKey> parse_row_key(std::string_view encoded, const TableDescription& table);

// Formats a key for a URL. Returns nullopt if the key contains NULL or an infinity, which have no
// such form.
std::optional<std::string> format_row_id(const Row& key);

// Returns true if both values identify the same row. The integer 5, the real 5.0 and the text "5"
// do, because typed columns convert between them.
bool is_same_key(const Value& left, const Value& right);

}  // namespace quorate
