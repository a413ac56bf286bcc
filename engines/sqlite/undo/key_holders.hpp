// Which rows have had the values at the ends of foreign keys: before the transaction that is
// undone, and now. Each end has a number, its track. Values and keys are a ReferenceReader's.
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

namespace quorate {

// A row that has a value now.
struct KeyHolder {
  std::string key;
  // It also had the value right before the transaction, and right after it.
  bool had_before = false;
  bool had_after = false;
  // A later transaction has written to it.
  bool is_touched = false;
  // It was inserted again, and may be another row than the two flags above take it for.
  bool is_doubted = false;
  // It may be a row that had the value before, although `had_before` is false: see RowLives.
  bool is_untraced = false;
};

class KeyHolders {
 public:
  // The database must outlive this object.
  explicit KeyHolders(SQLite::Database& scratch);

  // A former parent had the value until the transaction deleted it, or gave it another one.
  // `change` is the id of its NetChange. Keeps the first one for each value.
  void add_former(std::int64_t track, std::string_view value, std::int64_t change);
  std::optional<std::int64_t> former_change(std::int64_t track, std::string_view value);

  void add(std::int64_t track, std::string_view value, const KeyHolder& holder);
  // Returns the first one that `is_wanted` accepts, beginning at this key.
  std::optional<KeyHolder> find(std::int64_t track, std::string_view value,
                                const std::function<bool(const KeyHolder&)>& is_wanted = {},
                                std::string_view from_key = {});

  // A value that the transaction took from one parent, and that another one has now.
  struct Handover {
    std::string_view value;
    std::int64_t former_change = 0;
    std::string_view holder_key;
  };
  void for_each_handover(std::int64_t track, bool is_backwards,
                         const std::function<void(const Handover&)>& visit);

 private:
  SQLite::Database& scratch_;
  RawStatement add_former_;
  RawStatement former_;
  RawStatement add_;
  RawStatement find_;
};

}  // namespace quorate
