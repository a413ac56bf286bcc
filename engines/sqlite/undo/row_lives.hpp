// Decides which row is which, transaction by transaction, in a scratch database. Each row is a
// life. An update keeps it, whatever becomes of its key. An undo gives each row that it puts back
// the life that the undone transaction found there. If that transaction was not added, a row that
// the undo inserts begins an untraced life: it may be an earlier row, and its values do not say
// which. Any other insert begins a new life, unless the row has all the values of a deleted one,
// and each row that it refers to is the same life as then.
//
// Only the states between transactions count. The first one is the transaction that is undone.
//
// Threads: one at a time. Everything here may throw SQLite::Exception.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/undo/key_holders.hpp"

namespace quorate {

// What ReferenceReaders return for a row. All of it is empty if there is no row.
struct RowTrace {
  std::string key = {};
  std::string print = {};
  // Its values at the ends of foreign keys.
  std::string ends = {};

  void add_end(std::int64_t track, std::string_view value);
};

// Passes on the track and the value of each of RowTrace::ends.
void for_each_end(std::string_view ends,
                  const std::function<void(std::int64_t, std::string_view)>& visit);

enum class Sameness : std::uint8_t { same, other, uncertain };

class RowLives {
 public:
  // Is told the parent's track and a value whose holder decides about a row. All changes to its
  // holders must have been added. Returns false if the history lacks some.
  using OnReliance = std::function<bool(std::int64_t, std::string_view)>;

  // The database must outlive the lives.
  RowLives(SQLite::Database& scratch, OnReliance on_reliance);

  void clear();
  // A row that is not known yet counts as unchanged until then. Tables have any numbers.
  void add(std::int64_t table, const RowTrace& before, const RowTrace& after);
  // Must be called for each row that is updated or deleted, whether or not it is added.
  void count_departure(std::int64_t table) { ++departures_[table]; }
  void commit(std::string_view transaction_id);

  // Compares the row that has this key now with the one that the first transaction left there.
  Sameness compare_with_left(std::int64_t table, std::string_view key);
  // Whether the first transaction left another row at this key than it found there.
  bool was_exchanged(std::int64_t table, std::string_view key);
  // Whether the row that the first transaction found at this key exists under another one.
  bool is_elsewhere(std::int64_t table, std::string_view key);
  // Passes on the known rows that exist in the end, each with its last value on this track.
  void for_each_present(std::int64_t table, std::int64_t track,
                        const std::function<void(std::string_view, const KeyHolder&)>& visit);

 private:
  using Values = std::initializer_list<ValueView>;
  // A row as the open transaction leaves it.
  struct Arrival {
    std::int64_t table = 0;
    BlobView key;
    BlobView print;
    BlobView ends;
    // The one that it has unless it turns out to be an earlier row.
    std::int64_t life = 0;
  };

  // `sql` must be a literal. It is compiled once.
  RawStatement& bound(const char* sql, Values values);
  void run(const char* sql, Values values = {}) { bound(sql, values).run(); }
  std::optional<std::int64_t> number(const char* sql, Values values);
  void for_each_arrival(const char* sql, const std::function<void(const Arrival&)>& visit);

  std::int64_t take_life(std::int64_t table, const RowTrace& row);
  std::string parents_of(std::string_view ends);
  void record_departures(std::int64_t tag);
  void place(const Arrival& row, std::int64_t life);
  void place_restored(std::int64_t undone_tag);
  void place_written();
  void match_parents();
  void spread_doubt();
  bool may_be(std::int64_t life, std::int64_t earlier);

  SQLite::Database& scratch_;
  OnReliance on_reliance_;
  std::map<const char*, RawStatement> statements_;
  // By table, for the open transaction.
  std::map<std::int64_t, std::int64_t> departures_;
  std::int64_t last_life_ = 0;
  // Set once the first transaction is committed.
  std::optional<std::int64_t> first_tag_;
  bool has_open_rows_ = false;
};

}  // namespace quorate
