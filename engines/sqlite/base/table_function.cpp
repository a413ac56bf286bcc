#include "engines/sqlite/base/table_function.hpp"

#include <SQLiteCpp/Exception.h>
#include <sqlite3.h>

#include <algorithm>
#include <exception>
#include <utility>
#include <vector>

namespace quorate {
namespace {

struct FunctionTable : sqlite3_vtab {
  const TableFunction* function = nullptr;
};

struct FunctionCursor : sqlite3_vtab_cursor {
  std::unique_ptr<FunctionRows> rows;
  std::vector<OwnedValue> arguments;
  bool has_row = false;
};

const TableFunction& function_of(sqlite3_vtab* table) {
  return *static_cast<FunctionTable*>(table)->function;
}

FunctionCursor& cursor_of(sqlite3_vtab_cursor* cursor) {
  return *static_cast<FunctionCursor*>(cursor);
}

// Returns SQLite's result code, because no exception may pass through SQLite.
template <typename Operation>
int report_to(sqlite3_vtab* table, const Operation& operation) {
  const auto report = [table](const char* message, int code) {
    sqlite3_free(table->zErrMsg);
    table->zErrMsg = sqlite3_mprintf("%s", message);
    return code;
  };
  try {
    operation();
    return SQLITE_OK;
  } catch (const SQLite::Exception& exception) {
    return report(exception.what(), std::max(exception.getErrorCode(), SQLITE_ERROR));
  } catch (const std::exception& exception) {
    return report(exception.what(), SQLITE_ERROR);
  }
}

int connect_function(sqlite3* database, void* context, int, const char* const*,
                     sqlite3_vtab** table, char**) {
  const auto* const function = static_cast<const TableFunction*>(context);
  if (const int code = sqlite3_declare_vtab(database, function->declaration); code != SQLITE_OK)
    return code;
  sqlite3_vtab_config(database,
                      function->may_be_stored ? SQLITE_VTAB_INNOCUOUS : SQLITE_VTAB_DIRECTONLY);
  *table = new FunctionTable{{}, function};
  return SQLITE_OK;
}

// The plan's number has a bit for each argument that is given.
int plan_function(sqlite3_vtab* table, sqlite3_index_info* plan) {
  constexpr int kUsualRows = 20;
  const TableFunction& function = function_of(table);
  int given = 0;
  for (int argument = 0; argument < function.arguments; ++argument) {
    bool is_named = false;
    int usable = -1;
    for (int i = 0; i < plan->nConstraint; ++i) {
      const auto& constraint = plan->aConstraint[i];
      if (constraint.iColumn != function.columns + argument ||
          constraint.op != SQLITE_INDEX_CONSTRAINT_EQ)
        continue;
      is_named = true;
      if (constraint.usable != 0) usable = i;
    }
    if (!is_named) continue;
    // It comes from a table that this plan joins later.
    if (usable < 0) return SQLITE_CONSTRAINT;
    plan->aConstraintUsage[usable] = {.argvIndex = ++given, .omit = 1};
    plan->idxNum |= 1 << argument;
  }
  // Each run is expensive, so it belongs in an outer loop.
  plan->estimatedCost = 1e6;
  plan->estimatedRows = kUsualRows;
  return SQLITE_OK;
}

int open_function(sqlite3_vtab* table, sqlite3_vtab_cursor** cursor) {
  return report_to(table,
                   [&] { *cursor = new FunctionCursor{{}, function_of(table).open(), {}, false}; });
}

int advance_function(sqlite3_vtab_cursor* base) {
  FunctionCursor& cursor = cursor_of(base);
  return report_to(base->pVtab, [&] { cursor.has_row = cursor.rows->next(); });
}

int begin_function(sqlite3_vtab_cursor* base, int given, const char*, int, sqlite3_value** values) {
  FunctionCursor& cursor = cursor_of(base);
  return report_to(base->pVtab, [&] {
    cursor.arguments.clear();
    for (int i = 0; i < function_of(base->pVtab).arguments; ++i)
      cursor.arguments.push_back((given & (1 << i)) != 0 ? copy_of(*values++) : nullptr);
    cursor.rows->begin(cursor.arguments);
    cursor.has_row = cursor.rows->next();
  });
}

int read_function_column(sqlite3_vtab_cursor* base, sqlite3_context* result, int index) {
  const FunctionCursor& cursor = cursor_of(base);
  const int argument = index - function_of(base->pVtab).columns;
  sqlite3_value* const value = argument < 0
                                   ? cursor.rows->column(index)
                                   : cursor.arguments[static_cast<std::size_t>(argument)].get();
  if (value != nullptr) sqlite3_result_value(result, value);
  return SQLITE_OK;
}

constexpr sqlite3_module function_module() {
  sqlite3_module module{};
  module.xConnect = connect_function;
  module.xBestIndex = plan_function;
  module.xDisconnect = [](sqlite3_vtab* table) {
    delete static_cast<FunctionTable*>(table);
    return SQLITE_OK;
  };
  module.xOpen = open_function;
  module.xClose = [](sqlite3_vtab_cursor* cursor) {
    delete &cursor_of(cursor);
    return SQLITE_OK;
  };
  module.xFilter = begin_function;
  module.xNext = advance_function;
  module.xEof = [](sqlite3_vtab_cursor* cursor) { return cursor_of(cursor).has_row ? 0 : 1; };
  module.xColumn = read_function_column;
  module.xRowid = [](sqlite3_vtab_cursor* cursor, sqlite3_int64* id) {
    *id = cursor_of(cursor).rows->row_id();
    return SQLITE_OK;
  };
  return module;
}

}  // namespace

void FreeValue::operator()(sqlite3_value* value) const {
  sqlite3_value_free(value);
}

OwnedValue copy_of(const sqlite3_value* value) {
  OwnedValue copy(sqlite3_value_dup(value));
  if (!copy) throw SQLite::Exception("out of memory", SQLITE_NOMEM);
  return copy;
}

void install_table_function(sqlite3* database, TableFunction function) {
  static constexpr sqlite3_module kModule = function_module();
  const char* const name = function.name;
  const int code =
      sqlite3_create_module_v2(database, name, &kModule, new TableFunction(std::move(function)),
                               [](void* context) { delete static_cast<TableFunction*>(context); });
  if (code != SQLITE_OK) throw SQLite::Exception(database, code);
}

}  // namespace quorate
