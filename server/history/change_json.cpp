#include "server/history/change_json.hpp"

#include <algorithm>

#include "base/util/ascii.hpp"
#include "core/history/history_time.hpp"
#include "server/json/json_column.hpp"
#include "server/json/json_document.hpp"

namespace quorate {
namespace {

bool holds_document(const HistoryColumn& column, std::string_view text) {
  return is_json_column_type(column.type) && is_json_document(text);
}

void append_column(std::string& out, const HistoryColumn& column, const ValueView& value,
                   IntegerStyle integers) {
  append_json_string(out, column.name);
  out += ':';
  const auto* const text = std::get_if<std::string_view>(&value);
  if (text != nullptr && holds_document(column, *text)) {
    // In valid JSON, a line break is white space. It would end a line of an event stream.
    for (const char c : *text) out += c == '\n' || c == '\r' ? ' ' : c;
  } else if (text == nullptr || !try_append_json_string(out, *text)) {
    append_json_value(out, to_value(value), integers);
  }
}

bool has_same_key(const HistoryTable& table, const RowImage& before, const RowImage& after) {
  return std::ranges::all_of(key_of(table, before),
                             [&](std::size_t i) { return before[i] == after[i]; });
}

}  // namespace

void append_row_image(std::string& out, const HistoryTable& table, const RowImage& row,
                      IntegerStyle integers) {
  if (row.empty()) {
    out += "null";
    return;
  }
  out += '{';
  for (std::size_t i = 0; i < row.size() && !table.columns[i].is_row_id; ++i) {
    if (i != 0) out += ',';
    append_column(out, table.columns[i], row[i], integers);
  }
  out += '}';
}

void append_row_key(std::string& out, const HistoryTable& table, const RowImage& row,
                    IntegerStyle integers) {
  out += '{';
  const std::size_t first = out.size();
  for (const std::size_t i : key_of(table, row)) {
    if (out.size() != first) out += ',';
    append_column(out, table.columns[i], row[i], integers);
  }
  out += '}';
}

void append_change(std::string& out, const HistoryTable& table, const RowImage& before,
                   const RowImage& after, IntegerStyle integers) {
  const RowOperation other = before.empty() ? RowOperation::insert : RowOperation::update;
  const RowOperation operation = after.empty() ? RowOperation::remove : other;
  out += R"({"table":)";
  append_json_string(out, table.name);
  out.append(R"(,"op":")").append(to_string(operation)).append(R"(","key":)");
  append_row_key(out, table, after.empty() ? before : after, integers);
  if (operation == RowOperation::update && !has_same_key(table, before, after)) {
    out += R"(,"old_key":)";
    append_row_key(out, table, before, integers);
  }
  out += R"(,"before":)";
  append_row_image(out, table, before, integers);
  out += R"(,"after":)";
  append_row_image(out, table, after, integers);
  out += '}';
}

void append_transaction_members(std::string& out, const HistoryTransaction& transaction,
                                std::uint64_t index, std::int64_t time_us) {
  out += R"("transaction_id":)";
  append_json_string(out, transaction.id);
  out += R"(,"index":)";
  append_json_integer(out, index);
  out.append(R"(,"time":")").append(history_time_text(time_us)).append(R"(","user":)");
  if (transaction.user.empty()) {
    out += "null";
  } else {
    append_json_string(out, transaction.user);
  }
}

}  // namespace quorate
