// Rows of parameters for a statement that is run once with each row. They are stored in the
// encoding of log entries and messages (base/data/value_bytes.hpp), so that a hundred thousand rows
// take a single allocation, which is shared instead of copied.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/data/value_bytes.hpp"

namespace quorate {

// No log entry or message can hold more rows, or more values per row.
inline constexpr std::size_t kMaxParameterRows = 100'000'000;
inline constexpr std::size_t kMaxParametersPerRow = 32'766;

// Immutable; copies share the bytes. If empty, the statement has no parameter rows and is run once.
class ParameterRows {
 public:
  // Names of the values in each row, without the prefix character; empty if they are positional.
  using Names = std::vector<std::string>;

  ParameterRows() = default;

  // Creates rows from untrusted bytes. Returns nullopt unless they are exactly `count` rows of
  // `width` values.
  static std::optional<ParameterRows> parse(std::size_t count, std::size_t width, Names names,
                                            std::string bytes);

  bool empty() const { return count_ == 0; }
  // Number of rows.
  std::size_t count() const { return count_; }
  // Number of values in each row.
  std::size_t width() const { return width_; }
  const Names& names() const;
  std::string_view bytes() const {
    return content_ ? std::string_view(content_->bytes) : std::string_view();
  }
  bool operator==(const ParameterRows& other) const;

  // Returns parameters in the form of one row, with each value set to its own position in the row.
  Parameters places() const;

 private:
  friend class ParameterRowsWriter;
  struct Content {
    Names names;
    std::string bytes;
  };
  ParameterRows(std::size_t count, std::size_t width, Names names, std::string bytes);

  std::size_t count_ = 0;
  std::size_t width_ = 0;
  std::shared_ptr<const Content> content_;
};

// Reads rows in order. The rows must outlive the reader and every value it returns.
class ParameterRowsReader {
 public:
  explicit ParameterRowsReader(const ParameterRows& rows)
      : rest_(rows.bytes()), left_(rows.count()), row_(rows.width()) {}

  // Advances to the next row, which row() then returns. Returns false at the end.
  bool next();
  const std::vector<ValueView>& row() const { return row_; }

 private:
  std::string_view rest_;
  std::size_t left_;
  std::vector<ValueView> row_;
};

// Builds rows value by value. The caller must write the same number of values to each row.
class ParameterRowsWriter {
 public:
  void put_null() { value_bytes::put_null(bytes_); }
  void put(std::int64_t value) { value_bytes::put(bytes_, value); }
  void put(double value) { value_bytes::put(bytes_, value); }
  void put_text(std::string_view text) { value_bytes::put_text(bytes_, text); }
  void put_blob(std::string_view bytes) { value_bytes::put_blob(bytes_, bytes); }
  void put(const Value& value) { value_bytes::put(bytes_, value); }
  void end_row() { ++count_; }

  std::size_t count() const { return count_; }
  std::size_t size_bytes() const { return bytes_.size(); }
  // The bytes so far, for callers that have to reorder the values of the last row.
  std::string& bytes() { return bytes_; }

  // Returns the rows written so far and empties the writer.
  ParameterRows take(std::size_t width, ParameterRows::Names names);

 private:
  std::size_t count_ = 0;
  std::string bytes_;
};

}  // namespace quorate
