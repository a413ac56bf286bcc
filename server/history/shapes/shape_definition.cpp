#include "server/history/shapes/shape_definition.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "base/json/json_tree.hpp"
#include "base/json/json_writer.hpp"
#include "base/util/digest.hpp"
#include "base/util/quoting.hpp"
#include "base/util/whole_number.hpp"
#include "server/history/shapes/where_parser.hpp"

namespace quorate {
namespace {

constexpr std::size_t kHandleDigits = 16;
// Precedes the index and the mark of a handle's stamp. Neither letter is in the rest of a handle.
constexpr std::string_view kHandleStampPrefix = "-st";

// The row id takes the place of a missing primary key.
std::vector<std::size_t> key_places(const HistoryTable& table) {
  std::vector<std::size_t> key;
  for (std::size_t i = 0; i < table.columns.size(); ++i) {
    const HistoryColumn& column = table.columns[i];
    if (column.key_position != 0 || (column.is_row_id && key.empty())) key.push_back(i);
  }
  return key;
}

Result<std::vector<std::size_t>> sent_places(const Shape& shape,
                                             const std::vector<std::string>& names) {
  const auto refuse = [](const std::string& problem) {
    return fail(ErrorCode::malformed_request, "The query parameter columns " + problem);
  };
  const std::vector<HistoryColumn>& columns = shape.table.columns;
  std::set<std::size_t> places;
  for (const std::string& name : names) {
    const std::optional<std::size_t> place = place_of_column(shape.table, name);
    if (!place)
      return refuse("names " + name + ", which is no stored column of " + shape.table.name + ".");
    places.insert(*place);
  }
  for (std::size_t i = 0; i < columns.size() && names.empty(); ++i) {
    if (!columns[i].is_row_id) places.insert(i);
  }
  for (const std::size_t i : shape.key) {
    if (places.insert(i).second && !columns[i].is_row_id)
      return refuse("must include the primary key, but lacks " + columns[i].name + ".");
  }
  return std::vector(places.begin(), places.end());
}

std::string schema_header(const Shape& shape, const TableDescription& description) {
  JsonTree schema = JsonTree::object();
  for (const std::size_t i : shape.sent) {
    const HistoryColumn& column = shape.table.columns[i];
    JsonTree& entry = schema[column.name] = {{"type", shape.types[i].name}};
    if (std::ranges::count(shape.key, i) != 0)
      entry["pk_index"] = std::max(column.key_position, 1U) - 1;
    const ColumnDescription* const described = description.find_column(column.name);
    if (described != nullptr && described->not_null) entry["not_null"] = true;
  }
  // A header must be ASCII.
  return schema.dump(-1, ' ', true, JsonTree::error_handler_t::replace);
}

std::string shape_digest(const Shape& shape, std::string_view identity) {
  const Query query = shape_query(shape);
  std::string text(identity);
  append_json_strings(text, {query.sql, shape.schema, shape.sends_whole_rows ? "full" : "default"});
  for (const Value& value : query.parameters.positional)
    append_json_value(text += ',', value, IntegerStyle::number);
  return to_string(digest_of(text)).substr(0, kHandleDigits);
}

}  // namespace

Result<Shape> define_shape(const ShapeRequest& request, const TableDescription& description,
                           HistoryTable stored, std::string_view identity) {
  Shape shape{.table = std::move(stored), .sends_whole_rows = request.wants_whole_rows};
  for (const HistoryColumn& column : shape.table.columns)
    shape.types.push_back(shape_type_of(column.type));
  shape.key = key_places(shape.table);
  Result<std::vector<std::size_t>> sent = sent_places(shape, request.columns);
  if (!sent) return fail(sent);
  shape.sent = std::move(*sent);
  Result<ShapeCondition> where =
      parse_where(request.where.value_or("true"), request.parameters, shape.table);
  if (!where) return fail(where);
  shape.where = std::move(*where);
  shape.schema = schema_header(shape, description);
  shape.digest = shape_digest(shape, identity);
  return shape;
}

Query shape_query(const Shape& shape) {
  const std::string table = quoted_name(shape.table.name);
  Query query{.sql = {}, .parameters = {}, .max_rows = std::numeric_limits<std::int64_t>::max()};
  for (const HistoryColumn& column : shape.table.columns)
    query.sql += (query.sql.empty() ? "SELECT " : ", ") + table + '.' + quoted_name(column.name);
  query.sql += " FROM " + table + " WHERE ";
  shape.where.append_sql(query, shape.table.name);
  return query;
}

Result<void> check_exact(const Shape& shape, const RowImage& row) {
  for (const std::size_t i : shape.sent) {
    if (const std::optional<std::string> fault = misreading_of(shape.types[i], row[i])) {
      return fail(ErrorCode::malformed_request, "The column " + shape.table.columns[i].name +
                                                    " has " + *fault +
                                                    ", or leave it out of the shape.");
    }
  }
  return {};
}

std::string make_handle(std::string_view digest, std::uint64_t index, std::string_view expired) {
  const std::string handle = std::string(digest) + '-' + std::to_string(index);
  const bool is_taken = expired == handle || expired.starts_with(handle + '-');
  return is_taken ? handle + '-' + to_string(digest_of(expired)).substr(0, kHandleDigits) : handle;
}

std::string with_stamp(std::string_view handle, const HandleStamp& stamp) {
  return std::string(handle.substr(0, handle.find(kHandleStampPrefix)))
      .append(kHandleStampPrefix)
      .append(std::to_string(stamp.index) + '-' + stamp.mark.substr(1));
}

std::optional<HandleStamp> stamp_of(std::string_view handle) {
  const std::size_t begin = handle.find(kHandleStampPrefix);
  if (begin == std::string_view::npos) return std::nullopt;
  handle.remove_prefix(begin + kHandleStampPrefix.size());
  const std::size_t dash = handle.find('-');
  return HandleStamp{.index = whole_number<std::uint64_t>(handle.substr(0, dash)).value_or(0),
                     .mark = '_' + std::string(handle.substr(dash + 1))};
}

bool is_handle_of(const Shape& shape, std::string_view handle) {
  return handle.starts_with(shape.digest + '-') &&
         std::ranges::all_of(handle, [](char c) { return is_letter_or_digit(c) || c == '-'; });
}

}  // namespace quorate
