// Runs SQL on the tables of a volume, and keeps each statement compiled.
//
// Threads: the connection's. Everything in this directory may throw SQLite::Exception and
// ThrownError.
#pragma once

#include <SQLiteCpp/Database.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <unordered_map>

#include "core/volumes/volume_results.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/volumes/volume_schema.hpp"

namespace quorate::volume {

// Its pages are sound, so this must not count as damage of the node's copy.
[[noreturn]] inline void throw_invalid_rows() {
  throw ThrownError(not_a_volume("The volume is damaged: it has a row that is not valid."));
}

// Stands at the first row of a statement's result, if there is one.
class SelectedRows {
 public:
  explicit SelectedRows(RawStatement& statement)
      : statement_(statement), has_row_(statement.step()) {}
  ~SelectedRows() { statement_.reset(); }
  SelectedRows(const SelectedRows&) = delete;
  SelectedRows& operator=(const SelectedRows&) = delete;

  explicit operator bool() const { return has_row_; }
  void next() { has_row_ = statement_.step(); }

  template <typename Number = std::uint64_t>
  Number number(int column) const {
    const std::int64_t stored = sqlite3_column_int64(statement_.handle(), column);
    const auto value = static_cast<Number>(stored);
    if (static_cast<std::int64_t>(value) != stored) throw_invalid_rows();
    return value;
  }
  std::optional<std::uint64_t> only_number() const {
    return has_row_ ? std::optional(number(0)) : std::nullopt;
  }
  // Valid until next().
  std::string_view bytes(int column) const { return statement_.bytes(column); }

 private:
  RawStatement& statement_;
  bool has_row_;
};

class VolumeTables {
 public:
  // Throws the error of check_volume_schema(). The database must outlive it.
  explicit VolumeTables(SQLite::Database& database) : database_(database) {
    throw_if_failed(check_volume_schema(database));
  }

  // `sql` must be a literal. Strings are bound as BLOBs, and must outlive the rows.
  template <typename... Argument>
  SelectedRows select(const char* sql, const Argument&... arguments) {
    auto found = statements_.find(sql);
    if (found == statements_.end())
      found = statements_.try_emplace(sql, database_.getHandle(), sql).first;
    [[maybe_unused]] int position = 0;
    (bind(found->second, ++position, arguments), ...);
    return SelectedRows(found->second);
  }
  template <typename... Argument>
  void run(const char* sql, const Argument&... arguments) {
    select(sql, arguments...);
  }
  std::int64_t inserted_id() const { return database_.getLastInsertRowid(); }
  SQLite::Database& database() { return database_; }

 private:
  static void bind(RawStatement& statement, int position, std::string_view bytes) {
    statement.bind(position, BlobView{bytes});
  }
  static void bind(RawStatement& statement, int position, std::integral auto number) {
    statement.bind(position, static_cast<std::int64_t>(number));
  }

  SQLite::Database& database_;
  std::unordered_map<const char*, RawStatement> statements_;
};

}  // namespace quorate::volume
