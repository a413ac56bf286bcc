// Reads the pages of a b-tree, and checks every offset in them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engines/sqlite/diff/database_image.hpp"

namespace quorate::diff {

// Removes one of SQLite's variable-length integers from the front.
std::uint64_t take_varint(std::string_view& rest);

// Holds one row.
struct TreeCell {
  // 0 in a table WITHOUT ROWID.
  std::int64_t rowid = 0;
  // Of the whole record.
  std::uint64_t size = 0;
  // The start of the record. It points into the TreePage.
  std::string_view local = {};
  // The page with which the rest begins, or 0.
  PageNumber overflow = 0;
};

class TreePage {
 public:
  // SQLite's own limit is 20.
  static constexpr std::size_t kMaxDepth = 32;

  TreePage(const DatabaseImage& image, PageNumber number);

  PageNumber number() const { return number_; }
  // Without rowids, interior pages have rows too: each follows the child with its index.
  std::size_t rows() const { return is_leaf_ || !has_rowids_ ? cells_ : 0; }
  std::size_t children() const { return is_leaf_ ? 0 : cells_ + 1; }
  TreeCell row(std::size_t index) const;
  PageNumber child(std::size_t index) const;

 private:
  std::string_view bytes_of_cell(std::size_t index) const;
  void expect(bool is_valid) const;

  PageNumber number_;
  PageNumber last_page_;
  std::string bytes_;
  bool is_leaf_ = false;
  bool has_rowids_ = false;
  std::size_t cells_ = 0;
  // Where the offsets of the cells begin.
  std::size_t offsets_ = 0;
};

// Reads the record of a cell from its start, one page at a time.
class RecordBytes {
 public:
  // The image and the cell's page must outlive it.
  RecordBytes(const DatabaseImage& image, const TreeCell& cell)
      : image_(image), left_(cell.size), ready_(cell.local), next_(cell.overflow) {}

  // Returns at least one byte, which is valid until the next call.
  std::string_view take_some(std::uint64_t max_bytes);
  std::string take(std::uint64_t size);
  std::uint64_t left() const { return left_; }
  // The overflow page that was read last, or 0.
  PageNumber page() const { return current_; }

 private:
  const DatabaseImage& image_;
  std::uint64_t left_;
  std::string_view ready_;
  PageNumber current_ = 0;
  PageNumber next_;
  std::string page_;
};

}  // namespace quorate::diff
