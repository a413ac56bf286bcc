#include "engines/sqlite/connection/client_schema.hpp"

#include <sqlite3.h>

#include <memory>
#include <string>

#include "base/util/quoting.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/table_function.hpp"
#include "engines/sqlite/connection/authorizer.hpp"

namespace quorate {
namespace {

const char* text_at(sqlite3_stmt* row, int column) {
  return reinterpret_cast<const char*>(sqlite3_column_text(row, column));
}

bool is_listed(sqlite3* database, const char* table) {
  // The name is NULL while CREATE TABLE ... AS SELECT runs.
  if (table == nullptr || is_cluster_object(table)) return false;
  return sqlite3_stricmp(table, "sqlite_stat1") != 0 ||
         RawStatement(database, "SELECT 1 FROM main.sqlite_stat1").step();
}

class SchemaRows final : public FunctionRows {
 public:
  explicit SchemaRows(sqlite3* database)
      : rows_(database,
              "SELECT type, name, tbl_name, rootpage, sql, rowid FROM main.sqlite_master") {}

  void begin(std::span<const OwnedValue>) override { rows_.reset(); }
  bool next() override {
    while (rows_.step()) {
      if (is_listed(sqlite3_db_handle(rows_.handle()), text_at(rows_.handle(), kTable)))
        return true;
    }
    return false;
  }
  sqlite3_value* column(int index) override { return sqlite3_column_value(rows_.handle(), index); }
  std::int64_t row_id() override { return sqlite3_column_int64(rows_.handle(), kRowId); }

 private:
  static constexpr int kTable = 2;
  static constexpr int kRowId = 5;

  RawStatement rows_;
};

class TableListRows final : public FunctionRows {
 public:
  explicit TableListRows(sqlite3* database) : database_(database) {}

  void begin(std::span<const OwnedValue> arguments) override {
    const auto* const name =
        arguments[0] ? reinterpret_cast<const char*>(sqlite3_value_text(arguments[0].get()))
                     : nullptr;
    rows_ = std::make_unique<RawStatement>(
        database_, "PRAGMA table_list" + (name == nullptr ? "" : " = " + quoted_text(name)));
    row_id_ = 0;
  }
  bool next() override {
    ++row_id_;
    while (rows_->step()) {
      if (is_listed_row(rows_->handle())) return true;
    }
    return false;
  }
  sqlite3_value* column(int index) override { return sqlite3_column_value(rows_->handle(), index); }
  std::int64_t row_id() override { return row_id_; }

 private:
  sqlite3* database_;
  std::unique_ptr<RawStatement> rows_;
  std::int64_t row_id_ = 0;
};

}  // namespace

void install_client_schema(sqlite3* database) {
  install_table_function(
      database,
      {.name = kClientSchema,
       .declaration = "CREATE TABLE x(type text, name text, tbl_name text, rootpage int, sql text)",
       .columns = 5,
       .may_be_stored = false,
       .open = [database] { return std::make_unique<SchemaRows>(database); }});
  install_table_function(
      database, {.name = "pragma_table_list",
                 .declaration = "CREATE TABLE x(schema, name, type, ncol, wr, strict, arg HIDDEN)",
                 .columns = 6,
                 .arguments = 1,
                 .open = [database] { return std::make_unique<TableListRows>(database); }});
}

bool is_listed_row(sqlite3_stmt* table_list) {
  return sqlite3_stricmp(text_at(table_list, 0), "main") != 0 ||
         is_listed(sqlite3_db_handle(table_list), text_at(table_list, 1));
}

}  // namespace quorate
