// Follows rows through a transaction and the changes after it, in a scratch database. An update
// keeps a row, whatever becomes of its key. An insert begins another one, unless it has all the
// values that a deleted row once had: nothing tells those two apart, and an undo brings rows back
// that way.
//
// Rows belong to numbered tracks, which have nothing to do with each other.
//
// Threads: one at a time. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/undo/key_holders.hpp"
#include "engines/sqlite/undo/value_filter.hpp"

namespace quorate {

// What a ReferenceReader returns for a row. All of it is empty if there is no row.
struct RowTrace {
  std::string key = {};
  std::string value = {};
  std::string print = {};
};

class RowLineage {
 public:
  // The database must outlive the lineage.
  explicit RowLineage(SQLite::Database& scratch);

  // Adds a row of the transaction, as it was before and after it.
  void begin(std::int64_t track, const RowTrace& before, const RowTrace& after);
  // Adds a later change. A row that is not known yet counts as unchanged until then.
  void follow(std::int64_t track, const RowTrace& before, const RowTrace& after);
  // Whether a known row may have had this key. All changes to those must be added.
  bool may_know(std::int64_t track, std::string_view key) const {
    return keys_.may_have(track, key);
  }

  // Passes on the known rows that exist in the end, each with its last value.
  void for_each_present(std::int64_t track,
                        const std::function<void(std::string_view, const KeyHolder&)>& visit);

 private:
  std::int64_t add_life(std::int64_t track, std::string_view before, const RowTrace& after,
                        bool is_present);
  std::optional<std::int64_t> find(RawStatement& statement, std::int64_t track,
                                   std::string_view bytes);
  void remember(std::int64_t track, const RowTrace& row, std::int64_t life);

  SQLite::Database& scratch_;
  ValueFilter keys_;
  RawStatement add_life_;
  RawStatement by_key_;
  RawStatement deleted_by_print_;
  RawStatement add_print_;
  RawStatement change_;
};

}  // namespace quorate
