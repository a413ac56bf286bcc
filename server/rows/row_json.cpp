#include "server/rows/row_json.hpp"

#include <algorithm>
#include <unordered_map>

#include "base/util/percent_encoding.hpp"
#include "server/json/json_document.hpp"
#include "server/rows/row_content.hpp"
#include "server/rows/row_cursor.hpp"
#include "server/rows/row_id.hpp"

namespace quorate {

namespace {

// PostgreSQL takes a string for JSON text, so rows show its other values as such strings.
bool is_document(const Value& value, bool may_be_scalar) {
  const auto* text = std::get_if<std::string>(&value);
  return text != nullptr && is_json_document(*text) &&
         (may_be_scalar || text->find_first_of("{[") == text->find_first_not_of(" \t\r\n"));
}

// Writes rows as objects, of which the closing brace is still missing.
class RowWriter {
 public:
  RowWriter(const RowLayout& layout, IntegerStyle integers)
      : integers_(integers), has_scalar_documents_(layout.dialect == SqlDialect::sqlite) {
    for (const std::string& column : layout.columns) {
      std::string prefix = columns_.empty() ? "{" : ",";
      append_json_string(prefix, column);
      const bool may_be_document =
          std::ranges::find(layout.json_columns, column) != layout.json_columns.end();
      columns_.push_back({.prefix = std::move(prefix) + ":", .may_be_document = may_be_document});
    }
  }

  // The row may have more values.
  void append(std::string& out, const Row& row) const {
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      out += columns_[i].prefix;
      if (columns_[i].may_be_document && is_document(row[i], has_scalar_documents_))
        out += std::get<std::string>(row[i]);
      else
        append_json_value(out, row[i], integers_);
    }
  }

 private:
  struct Column {
    std::string prefix;
    bool may_be_document = false;
  };

  std::vector<Column> columns_;
  IntegerStyle integers_;
  bool has_scalar_documents_;
};

// Finds the embedded rows of each row, and appends them as a member of its object.
class EmbeddedWriter {
 public:
  EmbeddedWriter(const RowPage& page, const EmbeddedRows& embedded, const QueryResult& result,
                 IntegerStyle integers)
      : rows_(result.rows),
        writer_(embedded.layout, integers),
        is_list_(embedded.is_list),
        own_(static_cast<std::size_t>(std::ranges::find(page.layout.selected, embedded.own_column) -
                                      page.layout.selected.begin())) {
    append_json_string(prefix_, embedded.name);
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      by_key_[key_of(rows_[i].back())].push_back(i);
    }
  }

  void append(std::string& out, const Row& row) const {
    const auto found = by_key_.find(key_of(row[own_]));
    out.append(prefix_).append(is_list_ ? ":[" : ":");
    if (found != by_key_.end()) {
      for (const std::size_t i : found->second) {
        if (i != found->second.front()) out += ',';
        writer_.append(out, rows_[i]);
        out += '}';
        // SQLite accepts a foreign key to a column that is not unique.
        if (!is_list_) break;
      }
    } else if (!is_list_) {
      out += "null";
    }
    if (is_list_) out += ']';
  }

 private:
  static std::string key_of(const Value& value) {
    // The database does not tell 0.0 from -0.0.
    if (value == Value(0.0)) return "0.0";
    std::string text;
    append_json_value(text, value, IntegerStyle::number);
    return text;
  }

  const std::vector<Row>& rows_;
  RowWriter writer_;
  bool is_list_;
  // Position of the value in the first table's rows.
  std::size_t own_;
  std::string prefix_ = ",";
  std::unordered_map<std::string, std::vector<std::size_t>> by_key_;
};

}  // namespace

Value version_of(const RowLayout& layout, const Row& row) {
  return layout.version ? row[*layout.version] : Value(Null{});
}

HttpResponse row_response(unsigned status, const RowLayout& layout, const Row& row,
                          IntegerStyle integers) {
  HttpResponse response{.status = status};
  response.headers.emplace_back("ETag", tag_of(layout, row));
  RowWriter(layout, integers).append(response.body, row);
  response.body += '}';
  return response;
}

HttpResponse created_response(const std::string& path_prefix, const RowLayout& layout,
                              const Row& row, IntegerStyle integers) {
  HttpResponse response = row_response(201, layout, row, integers);
  if (layout.key.empty()) return response;
  if (const std::optional<std::string> id = format_row_id(pick(row, layout.key))) {
    const std::string path = path_prefix + "/v1/tables/" + url_encoded(layout.table);
    response.headers.emplace_back("Location", path + "/rows/" + *id);
  }
  return response;
}

Result<std::string> page_json(const RowPage& page, const QueryResult& result,
                              IntegerStyle integers) {
  std::string out = "{\"rows\":[";
  const RowWriter writer(page.layout, integers);
  std::vector<EmbeddedWriter> embedded;
  for (std::size_t i = 0; i < page.embedded.size(); ++i)
    embedded.emplace_back(page, page.embedded[i], result.others[i], integers);
  for (const Row& row : result.rows) {
    if (&row != &result.rows.front()) out += ',';
    writer.append(out, row);
    for (const EmbeddedWriter& each : embedded) each.append(out, row);
    out += '}';
  }
  out += "],\"next_cursor\":";
  if (result.truncated) {
    Row last;
    for (const RowOrder& each : page.order) {
      const auto found = std::ranges::find(page.layout.selected, each.column);
      last.push_back(
          result.rows.back()[static_cast<std::size_t>(found - page.layout.selected.begin())]);
    }
    constexpr std::size_t kLongest = 6'000;
    const std::string cursor = write_cursor(page.cursor_name, last);
    if (cursor.size() > kLongest) {
      return fail(ErrorCode::limit_exceeded,
                  "The rows are in the order of a text that is too long to go on from. Choose "
                  "another order, or read them with POST /v1/query.");
    }
    append_json_string(out, cursor);
  } else {
    out += "null";
  }
  if (page.counts) {
    out += ",\"total\":";
    append_json_value(out, result.others.back().rows.front().front(), IntegerStyle::number);
  }
  out += ",\"index\":";
  append_json_integer(out, result.index);
  out += '}';
  return out;
}

std::string batch_json(const RowLayout& layout, const WriteReceipt& receipt, bool has_rows,
                       IntegerStyle integers) {
  const std::optional<RowLayout> former =
      former_layout(layout, receipt.result.statements.front().columns);
  const RowWriter writer(former ? *former : layout, integers);
  std::int64_t affected = 0;
  std::string rows;
  for (const StatementResult& result : receipt.result.statements) {
    affected += result.rows_affected;
    for (const Row& row : result.rows) {
      if (!rows.empty()) rows += ',';
      writer.append(rows, row);
      rows += '}';
    }
  }
  std::string out = "{\"rows_affected\":";
  append_json_integer(out, affected);
  if (has_rows) out.append(",\"rows\":[").append(rows).append("]");
  out += ",\"index\":";
  append_json_integer(out, receipt.index);
  return out + '}';
}

}  // namespace quorate
