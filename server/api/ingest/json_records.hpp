// Turns lines of JSON whose keys may differ into statements. Consecutive lines with the same keys
// share one, so the order of the rows is kept.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/json/json_value.hpp"
#include "common/csv/column_names.hpp"
#include "common/csv/csv_layout.hpp"
#include "common/values/column_conversion.hpp"
#include "server/api/ingest/ingest_reader.hpp"
#include "server/api/ingest/insert_pattern.hpp"

namespace quorate {

// Where the lines go: into a table, or to a statement.
struct RecordTarget {
  std::string table = {};
  CsvTarget columns = {};
  // Whether a value that does not fit its column goes to the database as it is.
  bool accepts_conversions = false;
  std::string sql = {};
  // Without it, all lines for `sql` need the same keys.
  std::optional<InsertPattern> pattern = {};
};

class JsonRecords {
 public:
  explicit JsonRecords(RecordTarget target);

  // Takes an object. For a table, also an array, and the first and last line of a streamed result.
  // Error: malformed_request, whose message does not name the line.
  Result<void> add(JsonValue& value, std::uint64_t line);
  // Whether add() has failed only because a value has two readings, and has added nothing. Later
  // lines may decide, through learn_from(). After settle(), that column waits no longer.
  bool is_undecided() const { return undecided_ != nullptr; }
  void learn_from(JsonValue& later);
  void settle() { std::exchange(undecided_, nullptr)->spelling().is_settled = true; }
  // Takes objects for a statement that are rows already. Error: limit_exceeded.
  Result<void> add_batch(RowBatch batch);
  // Fails if a streamed result has begun and not ended.
  Result<void> check_end() const;

  // What take() would return.
  std::size_t rows() const { return rows_; }
  std::size_t statements() const { return chunk_.size(); }
  std::size_t size_bytes() const { return closed_bytes_ + writer_.size_bytes(); }
  IngestChunk take();

  std::vector<std::string> notes() const;

 private:
  // Returns true if the object begins or ends a streamed result.
  bool take_frame(JsonValue::Object& object);
  Result<void> add_array(JsonValue::Array& array, std::uint64_t line);
  Result<void> add_object(JsonValue::Object& object, std::uint64_t line);
  // Makes these the keys of the following rows.
  Result<void> use_keys(std::vector<std::string> keys);
  Result<void> plan_insert();
  Result<Value> decode(std::size_t key);
  // `values_` has a value for each key.
  Result<void> write_row(std::uint64_t line);
  void close_statement();

  const RecordTarget target_;
  const ColumnNames columns_;
  const ColumnNames generated_;
  std::vector<ColumnConversion> conversions_;
  ColumnConversion* undecided_ = nullptr;
  // The place of its value in an array.
  std::size_t undecided_place_ = 0;
  // The names of the streamed result that is being read.
  std::optional<std::vector<std::string>> result_columns_;
  std::unordered_map<std::string, std::string> result_types_;
  std::string skipped_column_;

  // The keys of the current statement. A table takes no value for a generated column.
  bool has_keys_ = false;
  std::vector<std::string> keys_;
  std::unordered_map<std::string, std::size_t> places_;
  std::vector<bool> is_written_;
  // Empty without a table. Null for a value that is copied as it is.
  std::vector<ColumnConversion*> key_conversions_;
  std::string sql_;
  std::vector<JsonValue*> values_;
  Row row_;

  // The rows of the last statement are in the writer, unless that is empty.
  IngestChunk chunk_;
  ParameterRowsWriter writer_;
  std::size_t rows_ = 0;
  std::size_t closed_bytes_ = 0;
};

}  // namespace quorate
