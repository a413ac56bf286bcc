// Turns a cell into the values that a SELECT would return.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/data/value.hpp"
#include "engines/sqlite/diff/row_layout.hpp"
#include "engines/sqlite/diff/tree_page.hpp"

namespace quorate::diff {

struct DecodedRow {
  // A larger record keeps only its short values in memory.
  static constexpr std::uint64_t kMaxWholeBytes = 8UL * 1024 * 1024;

  std::int64_t rowid = 0;
  // Of its record.
  std::uint64_t bytes = 0;
  Row values = {};
  // The size of each value that was left out, by its place. Its digest stands in for it.
  std::map<std::size_t, std::uint64_t> omitted = {};
};

class RowDecoder {
 public:
  // Rows get the named columns, which must include the layout's. The others are NULL. The image and
  // the layout must outlive it.
  RowDecoder(const DatabaseImage& image, const RowLayout& layout,
             const std::vector<std::string>& columns);

  void decode(const TreeCell& cell, DecodedRow& row);
  const Value& key_part(const DecodedRow& row, std::size_t part) const {
    return row.values[places_[layout_.key[part].column]];
  }
  // Returns bytes that no other row of the table has. A key with a NULL also gets the rowid.
  std::string identity(const DecodedRow& row) const;

 private:
  const Value& default_of(std::size_t column);

  const DatabaseImage& image_;
  const RowLayout& layout_;
  const std::size_t width_;
  // Of the layout's columns in a row.
  std::vector<std::size_t> places_;
  std::map<std::size_t, Value> defaults_;
};

}  // namespace quorate::diff
