#include "engines/sqlite/diff/table_difference.hpp"

#include <compare>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "engines/sqlite/diff/tree_cursor.hpp"
#include "engines/sqlite/diff/unpaired_rows.hpp"

namespace quorate::diff {
namespace {

// Reads the rows that one state does not share with the other.
class UnsharedRows {
 public:
  UnsharedRows(const TableDifference& table, const StoredRows& state)
      : cursor(state.image, state.root,
               [&table](PageNumber page, PageNumber) { return !table.shared.is_shared(page); }),
        decoder(state.image, state.layout, table.columns()),
        image_(state.image) {}

  const DecodedRow& row() {
    if (!std::exchange(is_decoded_, true)) decoder.decode(cursor.cell(), row_);
    return row_;
  }
  std::string identity() { return decoder.identity(row()); }
  void next() {
    cursor.next();
    is_decoded_ = false;
  }
  // Only after the cursor's end.
  const DecodedRow* row_at(UnpairedRows::Place place) {
    if (place.page == 0) return nullptr;
    if (!page_ || page_->number() != place.page) page_.emplace(image_, place.page);
    decoder.decode(page_->row(place.index), row_);
    return &row_;
  }

  TreeCursor cursor;
  RowDecoder decoder;

 private:
  const DatabaseImage& image_;
  DecodedRow row_;
  bool is_decoded_ = false;
  std::optional<TreePage> page_;
};

std::partial_ordering likely_order(const Value& left, const Value& right,
                                   std::string_view collation) {
  if (left.index() != right.index()) return left.index() <=> right.index();
  return std::visit(
      [&]<typename Held>(const Held& held) -> std::partial_ordering {
        const Held& other = std::get<Held>(right);
        if constexpr (std::is_same_v<Held, std::string>) {
          if (equal_ignoring_case(collation, "NOCASE")) return to_lower(held) <=> to_lower(other);
        }
        if constexpr (std::is_same_v<Held, Blob>) {
          return held.bytes <=> other.bytes;
        } else {
          return held <=> other;
        }
      },
      left);
}

class RowMerge {
 public:
  RowMerge(const TableDifference& table, const TableDifference::Visit& visit)
      : table_(table),
        visit_(visit),
        before_(table, table.before),
        after_(table, table.after),
        is_same_layout_(table.before.layout == table.after.layout &&
                        table.before.image.encoding() == table.after.image.encoding()),
        may_pair_(before_.cursor && after_.cursor &&
                  table.before.layout.key_names() == table.after.layout.key_names()),
        is_order_exact_(table.before.layout.is_keyed_by_rowid &&
                        table.after.layout.is_keyed_by_rowid) {}

  void run() {
    while (is_wanted_ && may_pair_ && before_.cursor && after_.cursor) {
      if (!has_equal_cells()) {
        const std::partial_ordering order = order_of_rows();
        if (std::is_neq(order) || (!is_order_exact_ && before_.identity() != after_.identity())) {
          take_alone(std::is_gt(order) ? after_ : before_);
          continue;
        }
        report(&before_.row(), &after_.row());
      }
      before_.next();
      after_.next();
    }
    while (is_wanted_ && before_.cursor) take_alone(before_);
    while (is_wanted_ && after_.cursor) take_alone(after_);
    if (!is_wanted_) return;
    unpaired_.pair([this](UnpairedRows::Place before, UnpairedRows::Place after) {
      report(before_.row_at(before), after_.row_at(after));
      return is_wanted_;
    });
  }

 private:
  bool has_equal_cells() const {
    const TreeCell left = before_.cursor.cell();
    const TreeCell right = after_.cursor.cell();
    return is_same_layout_ && left.rowid == right.rowid && left.overflow == 0 &&
           right.overflow == 0 && left.local == right.local;
  }

  // Without rowids, an unknown collation may make this wrong. That only costs time.
  std::partial_ordering order_of_rows() {
    const RowLayout& layout = table_.before.layout;
    if (layout.has_rowid) return before_.cursor.cell().rowid <=> after_.cursor.cell().rowid;
    for (std::size_t part = 0; part < layout.key.size(); ++part) {
      const Value* left = &before_.decoder.key_part(before_.row(), part);
      const Value* right = &after_.decoder.key_part(after_.row(), part);
      if (layout.key[part].is_descending) std::swap(left, right);
      const std::partial_ordering order = likely_order(*left, *right, layout.key[part].collation);
      if (std::is_neq(order)) return order;
    }
    return std::partial_ordering::equivalent;
  }

  void take_alone(UnsharedRows& rows) {
    const bool is_after = &rows == &after_;
    if (may_pair_ && !is_order_exact_) {
      unpaired_.add(is_after, rows.identity(), rows.cursor);
    } else {
      report(is_after ? nullptr : &rows.row(), is_after ? &rows.row() : nullptr);
    }
    rows.next();
  }

  void report(const DecodedRow* before, const DecodedRow* after) {
    if (after != nullptr && table_.is_only_deleted) return;
    if (before != nullptr && after != nullptr && before->values == after->values) return;
    is_wanted_ = visit_(before, after);
  }

  const TableDifference& table_;
  const TableDifference::Visit& visit_;
  UnsharedRows before_;
  UnsharedRows after_;
  const bool is_same_layout_;
  const bool may_pair_;
  const bool is_order_exact_;
  UnpairedRows unpaired_;
  bool is_wanted_ = true;
};

}  // namespace

std::vector<std::string> TableDifference::columns() const {
  std::vector<std::string> names = before.layout.column_names();
  for (const RowLayout::Column& column : after.layout.columns) {
    if (std::ranges::find(names, column.name) == names.end()) names.push_back(column.name);
  }
  return names;
}

void TableDifference::for_each_row(const Visit& visit) const {
  RowMerge(*this, visit).run();
}

RowCounts TableDifference::count() const {
  RowCounts rows;
  for_each_row([&rows](const DecodedRow* earlier, const DecodedRow* later) {
    ++(earlier == nullptr ? rows.inserted : later == nullptr ? rows.deleted : rows.changed);
    return true;
  });
  return rows;
}

}  // namespace quorate::diff
