// A shape: which rows and columns of a table a client follows, and the handles that name it. The
// server keeps nothing between requests, so each request defines its shape again.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocol/sql/table_description.hpp"
#include "server/history/shapes/shape_condition.hpp"
#include "server/history/shapes/shape_request.hpp"
#include "server/history/shapes/shape_values.hpp"

namespace quorate {

struct Shape {
  // The columns that the history records, and the type of each.
  HistoryTable table;
  std::vector<ShapeType> types = {};
  // Places of the columns that are sent, and of those among them that are the key.
  std::vector<std::size_t> sent = {};
  std::vector<std::size_t> key = {};
  ShapeCondition where = {};
  bool sends_whole_rows = false;
  // The value of the header electric-schema.
  std::string schema = {};
  // Of all of the above, and the database's history_identity().
  std::string digest = {};
};

// `stored` is what stored_columns() returns for the description. Errors: malformed_request,
// limit_exceeded.
Result<Shape> define_shape(const ShapeRequest& request, const TableDescription& description,
                           HistoryTable stored, std::string_view identity);

// Selects all columns of `shape.table` from the shape's rows.
Query shape_query(const Shape& shape);

// Returns malformed_request if the client would misread a value of this row.
Result<void> check_exact(const Shape& shape, const RowImage& row);

// Returns the handle for a client that begins at this index. Whatever ends a handle happens at a
// later index, so none comes back. It is never `expired`, which the client would refuse.
std::string make_handle(std::string_view digest, std::uint64_t index, std::string_view expired);
bool is_handle_of(const Shape& shape, std::string_view handle);

// An offset has no room for a stamp (server/history/position_stamp.hpp). So the handle of each
// response ends with that of its offset, and clients send the latest handle.
struct HandleStamp {
  std::uint64_t index = 0;
  // See stamped_mark().
  std::string mark;
};

// Replaces the stamp that the handle may have.
std::string with_stamp(std::string_view handle, const HandleStamp& stamp);
std::optional<HandleStamp> stamp_of(std::string_view handle);

}  // namespace quorate
