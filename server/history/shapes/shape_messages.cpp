#include "server/history/shapes/shape_messages.hpp"

#include <algorithm>
#include <utility>

#include "base/json/json_writer.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Stands for "not part of a transaction".
constexpr std::uint64_t kNoIndex = 0;

}  // namespace

ShapeMessages::ShapeMessages(const Shape& shape, bool as_events)
    : shape_(shape),
      as_events_(as_events),
      key_prefix_(R"("public".)" + quoted_name(shape.table.name)) {
  append_json_strings(relation_, {"public", shape.table.name});
}

void ShapeMessages::open(std::string& out) const {
  if (!as_events_) out += '[';
}

void ShapeMessages::close(std::string& out) const {
  if (!as_events_) out += "]\n";
}

void ShapeMessages::separate(std::string& out) {
  if (count_++ != 0 && !as_events_) out += ",\n";
}

std::string ShapeMessages::format() const {
  return relation_ + shape_.schema + (shape_.sends_whole_rows ? "full" : "") +
         (as_events_ ? "events" : "");
}

void ShapeMessages::begin(std::string& out) {
  separate(out);
  if (as_events_) out += "data: ";
}

void ShapeMessages::end(std::string& out) const {
  out += as_events_ ? "}}\n\n" : "}}";
}

std::string ShapeMessages::key(const RowImage& row) const {
  std::string text = key_prefix_;
  for (const std::size_t i : key_of(shape_.table, row))
    append_key_part(text += '/', shape_.types[i], row[i]);
  return text;
}

void ShapeMessages::append_values(std::string& out, const RowImage& row,
                                  const Places& places) const {
  out += '{';
  for (const std::size_t i : places) {
    if (i != places.front()) out += ',';
    append_json_string(out, shape_.table.columns[i].name);
    append_shape_value(out += ':', shape_.types[i], row[i]);
  }
  out += '}';
}

void ShapeMessages::begin_row(std::string& out, const RowImage& row, const Places& places) {
  begin(out);
  append_json_string(out += R"({"key":)", key(row));
  append_values(out += R"(,"value":)", row, places);
}

void ShapeMessages::end_row(std::string& out, RowOperation operation, std::uint64_t index) const {
  out.append(R"(,"headers":{"operation":")").append(to_string(operation));
  out.append(R"(","relation":)").append(relation_);
  if (index != kNoIndex) {
    const std::string number = std::to_string(index);
    out.append(R"(,"txids":[)").append(number).append(R"(],"lsn":")").append(number) += '"';
  }
  end(out);
}

void ShapeMessages::initial_row(std::string& out, const RowImage& row) {
  begin_row(out, row, shape_.sent);
  end_row(out, RowOperation::insert, kNoIndex);
}

void ShapeMessages::render_change(std::string& out, const RowImage& before, const RowImage& after,
                                  std::uint64_t index) {
  const std::size_t count = std::exchange(count_, 0);
  const bool is_update = !before.empty() && !after.empty() && key(before) == key(after);
  if (is_update) update(out, before, after, index);
  if (!is_update && !before.empty()) {
    begin_row(out, before, shape_.sends_whole_rows ? shape_.sent : shape_.key);
    end_row(out, RowOperation::remove, index);
  }
  if (!is_update && !after.empty()) {
    begin_row(out, after, shape_.sent);
    end_row(out, RowOperation::insert, index);
  }
  count_ = count;
}

void ShapeMessages::update(std::string& out, const RowImage& before, const RowImage& after,
                           std::uint64_t index) {
  Places changed;
  Places with_key;
  for (const std::size_t i : shape_.sent) {
    if (before[i] != after[i]) changed.push_back(i);
    if (before[i] != after[i] || std::ranges::count(shape_.key, i) != 0) with_key.push_back(i);
  }
  if (changed.empty()) return;
  begin_row(out, after, shape_.sends_whole_rows ? shape_.sent : with_key);
  if (shape_.sends_whole_rows) append_values(out += R"(,"old_value":)", before, changed);
  end_row(out, RowOperation::update, index);
}

void ShapeMessages::snapshot_end(std::string& out, std::uint64_t index) {
  const std::string next = std::to_string(index + 1);
  begin(out);
  out.append(R"({"headers":{"control":"snapshot-end","xmin":")").append(next);
  out.append(R"(","xmax":")").append(next).append(R"(","xip_list":[])");
  end(out);
}

void ShapeMessages::up_to_date(std::string& out, std::uint64_t index) {
  begin(out);
  out.append(R"({"headers":{"control":"up-to-date","global_last_seen_lsn":")");
  out.append(std::to_string(index)) += '"';
  end(out);
}

}  // namespace quorate
