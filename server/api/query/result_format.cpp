#include "server/api/query/result_format.hpp"

#include <cmath>

#include "base/json/base64.hpp"
#include "base/text/utf8.hpp"
#include "common/csv/csv_writer.hpp"

namespace quorate {
namespace {

class NdjsonFormat : public ResultFormat {
 public:
  NdjsonFormat(RowShape shape, const ResultHead& head, IntegerStyle integers)
      : shape_(shape), objects_(head.columns), integers_(integers) {}

  std::string_view content_type() const override { return "application/x-ndjson"; }

  void begin(std::string& out, const ResultHead& head, const std::string& node) override {
    out += "{\"columns\":";
    append_json_strings(out, head.columns);
    out += ",\"types\":";
    append_json_strings(out, head.types);
    out += ",\"node\":";
    append_json_string(out, node);
    out += ",\"index\":";
    append_json_integer(out, head.index);
    out += "}\n";
  }

  void row(std::string& out, const Row& row) override {
    if (shape_ == RowShape::objects) {
      objects_.append(out, row, integers_);
    } else {
      append_row_as_array(out, row, integers_);
    }
    out += '\n';
  }

  void end(std::string& out, std::uint64_t rows, bool truncated) override {
    out += "{\"end\":true,\"rows\":";
    append_json_integer(out, rows);
    out += truncated ? ",\"truncated\":true}\n" : ",\"truncated\":false}\n";
  }

  void failure(std::string& out, const std::string& problem) override {
    out.append("{\"error\":").append(problem).append("}\n");
  }

 private:
  const RowShape shape_;
  const ObjectRowWriter objects_;
  const IntegerStyle integers_;
};

void set_csv_cell(CsvCell& cell, const Value& value) {
  cell.kind = std::holds_alternative<Null>(value) ? CsvCell::Kind::null : CsvCell::Kind::other;
  cell.text.clear();
  const auto* const real = std::get_if<double>(&value);
  if (const auto* text = std::get_if<std::string>(&value)) {
    if (!is_utf8(*text)) return append_base64(cell.text, *text);
    cell.kind = CsvCell::Kind::text;
    cell.text = *text;
  } else if (const auto* blob = std::get_if<Blob>(&value)) {
    append_base64(cell.text, blob->bytes);
  } else if (real != nullptr && std::isinf(*real)) {
    cell.text = *real > 0 ? "Infinity" : "-Infinity";
  } else if (cell.kind != CsvCell::Kind::null) {
    append_json_value(cell.text, value, IntegerStyle::number);
  }
}

class CsvFormat : public ResultFormat {
 public:
  explicit CsvFormat(bool escapes_formulas) : writer_({.escapes_formulas = escapes_formulas}) {}

  std::string_view content_type() const override {
    return "text/csv; charset=utf-8; header=present";
  }

  void begin(std::string& out, const ResultHead& head, const std::string&) override {
    row(out, Row(head.columns.begin(), head.columns.end()));
  }

  void row(std::string& out, const Row& row) override {
    cells_.resize(row.size());
    for (std::size_t i = 0; i < row.size(); ++i) set_csv_cell(cells_[i], row[i]);
    writer_.append_line(out, cells_);
  }

  void end(std::string& out, std::uint64_t, bool) override { writer_.finish(out); }
  void failure(std::string& out, const std::string&) override { writer_.finish(out); }

 private:
  CsvWriter writer_;
  std::vector<CsvCell> cells_;
};

}  // namespace

std::unique_ptr<ResultFormat> make_ndjson(RowShape shape, const ResultHead& head,
                                          IntegerStyle integers) {
  return std::make_unique<NdjsonFormat>(shape, head, integers);
}

std::unique_ptr<ResultFormat> make_csv(bool escapes_formulas) {
  return std::make_unique<CsvFormat>(escapes_formulas);
}

}  // namespace quorate
