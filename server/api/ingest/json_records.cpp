#include "server/api/ingest/json_records.hpp"

#include <algorithm>
#include <boost/algorithm/string/join.hpp>
#include <set>
#include <utility>

#include "base/json/json_writer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "common/values/primary_key.hpp"
#include "server/json/json_column.hpp"
#include "server/json/parameters_json.hpp"

namespace quorate {
namespace {

std::unexpected<Error> refuse_record(std::string message) {
  return fail(ErrorCode::malformed_request, std::move(message));
}

bool has_exactly(const JsonValue::Object& object, std::initializer_list<std::string_view> keys) {
  return object.size() == keys.size() &&
         std::ranges::all_of(object, [keys](const JsonMember& member) {
           return std::ranges::count(keys, member.name) != 0;
         });
}

// Whether it stands for one value, as {"base64":"AP8="} does.
bool is_tagged_value(JsonValue::Object& object) {
  if (!has_exactly(object, {"base64"}) && !has_exactly(object, {"base64", "text"}) &&
      !has_exactly(object, {"integer"}) && !has_exactly(object, {"real"}))
    return false;
  return std::ranges::all_of(object, [](JsonMember& member) {
    return member.name == "text" ? member.value.as<bool>() != nullptr
                                 : member.value.as<std::string>() != nullptr;
  });
}

bool is_nested(JsonValue& value) {
  auto* const object = value.as<JsonValue::Object>();
  return object != nullptr ? !is_tagged_value(*object) : value.as<JsonValue::Array>() != nullptr;
}

}  // namespace

JsonRecords::JsonRecords(RecordTarget target)
    : target_(std::move(target)),
      columns_(target_.columns.names),
      generated_(target_.columns.generated) {
  const CsvTarget& table = target_.columns;
  const ConversionOptions options{.dialect = table.dialect,
                                  .accepts_all = target_.accepts_conversions};
  for (std::size_t i = 0; i < table.names.size(); ++i)
    conversions_.emplace_back(table.names[i], table.types[i], options,
                              table.is_key(table.names[i]));
}

Result<void> JsonRecords::add(JsonValue& value, std::uint64_t line) {
  const bool has_table = !target_.table.empty();
  if (auto* const object = value.as<JsonValue::Object>())
    return has_table && take_frame(*object) ? Result<void>() : add_object(*object, line);
  if (!has_table) return refuse_record("The line must be an object, as the first is.");
  if (auto* const array = value.as<JsonValue::Array>()) return add_array(*array, line);
  return refuse_record("The line must be an array or an object.");
}

void JsonRecords::learn_from(JsonValue& later) {
  const auto learn = [this](JsonValue& value) { learn_spelling(value, *undecided_); };
  if (auto* const array = later.as<JsonValue::Array>();
      array != nullptr && array->size() == keys_.size())
    learn((*array)[undecided_place_]);
  if (auto* const object = later.as<JsonValue::Object>()) {
    for (JsonMember& member : *object) {
      const std::optional<std::size_t> column = columns_.find(member.name);
      if (column && &conversions_[*column] == undecided_) learn(member.value);
    }
  }
  const ColumnSpelling& spelling = undecided_->spelling();
  if (spelling.decimal_mark == '.' || spelling.groups_with_point || spelling.date_order) settle();
}

Result<void> JsonRecords::add_batch(RowBatch batch) {
  if (auto used = use_keys(batch.rows.names()); !used) return used;
  rows_ += batch.lines.size();
  closed_bytes_ += batch.rows.bytes().size();
  chunk_.push_back({.sql = sql_, .batch = std::move(batch)});
  return {};
}

bool JsonRecords::take_frame(JsonValue::Object& object) {
  const auto member = [&object](std::string_view name) -> JsonValue& {
    return std::ranges::find(object, name, &JsonMember::name)->value;
  };
  // No row of a result has a boolean or an array.
  if (result_columns_) {
    if (!has_exactly(object, {"end", "rows", "truncated"}) || member("end").as<bool>() == nullptr)
      return false;
    result_columns_.reset();
    result_types_.clear();
    has_keys_ = false;
    return true;
  }
  if (!has_exactly(object, {"columns", "types", "node", "index"})) return false;
  auto* const names = member("columns").as<JsonValue::Array>();
  const auto is_text = [](JsonValue& name) { return name.as<std::string>() != nullptr; };
  if (names == nullptr || !std::ranges::all_of(*names, is_text)) return false;
  result_columns_.emplace();
  for (JsonValue& name : *names) result_columns_->push_back(*name.as<std::string>());
  auto* const types = member("types").as<JsonValue::Array>();
  for (std::size_t i = 0; types != nullptr && i < std::min(types->size(), names->size()); ++i) {
    if (is_text((*types)[i]))
      result_types_.emplace((*result_columns_)[i], *(*types)[i].as<std::string>());
  }
  has_keys_ = false;
  return true;
}

Result<void> JsonRecords::check_end() const {
  if (!result_columns_) return {};
  return refuse_record(
      "The result of a query lacks its last line, {\"end\":true,...}, so it was cut off. To load "
      "it anyway, append {\"end\":true,\"rows\":0,\"truncated\":true}.");
}

Result<void> JsonRecords::add_array(JsonValue::Array& array, std::uint64_t line) {
  const std::vector<std::string>& keys = result_columns_ ? *result_columns_ : target_.columns.names;
  if (array.size() != keys.size()) {
    return refuse_record("The array has " + std::to_string(array.size()) + " values, not one for " +
                         "each of " + boost::join(keys, ", ") + ". Send one row a line.");
  }
  if (!has_keys_ || keys != keys_) {
    if (auto used = use_keys(keys); !used) return used;
  }
  for (std::size_t i = 0; i < array.size(); ++i) values_[i] = &array[i];
  return write_row(line);
}

Result<void> JsonRecords::add_object(JsonValue::Object& object, std::uint64_t line) {
  bool is_alike = has_keys_ && object.size() == keys_.size();
  for (std::size_t i = 0; is_alike && i < object.size(); ++i) {
    if (object[i].name == keys_[i]) {
      values_[i] = &object[i].value;
    } else if (const auto found = places_.find(object[i].name); found != places_.end()) {
      values_[found->second] = &object[i].value;
    } else {
      is_alike = false;
    }
  }
  if (is_alike) return write_row(line);
  if (has_keys_ && target_.table.empty() && !target_.pattern) {
    return refuse_record("The line has other keys than the first, which has " +
                         boost::join(keys_, ", ") + ". For defaults, use table instead of sql.");
  }
  std::vector<std::string> keys;
  for (const JsonMember& member : object) keys.push_back(member.name);
  if (auto used = use_keys(std::move(keys)); !used) return used;
  for (std::size_t i = 0; i < object.size(); ++i) values_[i] = &object[i].value;
  return write_row(line);
}

Result<void> JsonRecords::use_keys(std::vector<std::string> keys) {
  if (keys.size() > kMaxParametersPerRow)
    return fail(ErrorCode::limit_exceeded, "The line has more values than a statement can have.");
  close_statement();
  has_keys_ = true;
  keys_ = std::move(keys);
  places_.clear();
  for (std::size_t i = 0; i < keys_.size(); ++i) places_.emplace(keys_[i], i);
  values_.resize(keys_.size());
  is_written_.assign(keys_.size(), true);
  if (!target_.table.empty()) return plan_insert();
  sql_ = target_.pattern ? target_.pattern->with_only(keys_) : target_.sql;
  return {};
}

Result<void> JsonRecords::plan_insert() {
  std::vector<std::string> names;
  std::set<std::size_t> taken;
  key_conversions_.resize(keys_.size());
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    const std::optional<std::size_t> column = columns_.find(keys_[i]);
    if (std::ranges::count(target_.columns.generated, keys_[i]) != 0 ||
        (!column && generated_.find(keys_[i]))) {
      is_written_[i] = false;
      if (skipped_column_.empty()) skipped_column_ = keys_[i];
      continue;
    }
    if (!column) {
      return refuse_record("The table has no column " + shown_cell(keys_[i]) + ", but " +
                           boost::join(target_.columns.names, ", ") + ".");
    }
    const std::string& name = names.emplace_back(quoted_name(target_.columns.names[*column]));
    if (!taken.insert(*column).second) return refuse_record("Two keys name " + name + ".");
    // What a column of this type has stored is copied as it is.
    const auto type = result_types_.find(keys_[i]);
    const bool is_copy = type != result_types_.end() &&
                         equal_ignoring_case(type->second, conversions_[*column].type());
    key_conversions_[i] = is_copy ? nullptr : &conversions_[*column];
  }
  for (const std::string& key : target_.columns.required_keys) {
    if (!target_.accepts_conversions && std::ranges::count(names, quoted_name(key)) == 0)
      return fail(missing_key(key));
  }
  const std::vector<std::string> places(names.size(), "?");
  sql_ = "INSERT INTO " + quoted_name(target_.table);
  sql_ += names.empty()
              ? " DEFAULT VALUES"
              : " (" + boost::join(names, ", ") + ") VALUES (" + boost::join(places, ", ") + ")";
  return {};
}

Result<Value> JsonRecords::decode(std::size_t key) {
  JsonValue& value = *values_[key];
  const JsonPointer root;
  const JsonPointer place = root.at(keys_[key]);
  ColumnConversion* const column = key_conversions_.empty() ? nullptr : key_conversions_[key];
  const bool is_json = column != nullptr && is_json_column_type(column->type());
  if (!is_json && is_nested(value)) {
    std::string text;
    append_json(text, value);
    value = {std::move(text)};
  }
  if (column == nullptr) return decode_value(place, value);
  // A result has the values as they are stored, so its JSON is text already.
  if (!is_json || !result_columns_) return decode_for_column(place, value, *column);
  Result<Value> stored = decode_value(place, value);
  return stored ? column->from_value(std::move(*stored)) : stored;
}

Result<void> JsonRecords::write_row(std::uint64_t line) {
  row_.clear();
  for (std::size_t i = 0; i < keys_.size(); ++i) {
    if (!is_written_[i]) continue;
    Result<Value> value = decode(i);
    if (!value && !key_conversions_.empty() && key_conversions_[i] != nullptr &&
        key_conversions_[i]->is_undecided()) {
      undecided_ = key_conversions_[i];
      undecided_place_ = i;
    }
    if (!value) return fail(value);
    row_.push_back(std::move(*value));
  }
  if (writer_.count() == 0) {
    chunk_.push_back({.sql = sql_});
    closed_bytes_ += sql_.size();
  }
  for (const Value& value : row_) writer_.put(value);
  writer_.end_row();
  chunk_.back().batch.lines.push_back(line);
  ++rows_;
  return {};
}

void JsonRecords::close_statement() {
  if (writer_.count() == 0) return;
  closed_bytes_ += writer_.size_bytes();
  const auto width = static_cast<std::size_t>(std::ranges::count(is_written_, true));
  chunk_.back().batch.rows =
      writer_.take(width, target_.table.empty() ? keys_ : ParameterRows::Names());
}

IngestChunk JsonRecords::take() {
  close_statement();
  rows_ = closed_bytes_ = 0;
  return std::exchange(chunk_, {});
}

std::vector<std::string> JsonRecords::notes() const {
  if (skipped_column_.empty()) return {};
  return {"Skipped the values of generated columns, such as " + quoted_name(skipped_column_) + "."};
}

}  // namespace quorate
