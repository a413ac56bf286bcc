#include "engines/sqlite/statement/point_read.hpp"

#include <sqlite3.h>

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

#include "engines/sqlite/base/raw_statement.hpp"

namespace quorate {
namespace {

// Instructions that take no longer than one descent of a B-tree.
constexpr std::array<std::string_view, 20> kSteps{
    "Affinity",     "Blob",      "Column",  "Copy",  "DeferredSeek", "Explain",  "FinishSeek",
    "Halt",         "Int64",     "Integer", "Noop",  "Null",         "OpenRead", "Real",
    "RealAffinity", "ResultRow", "Rowid",   "SCopy", "String8",      "Variable"};
// The same for instructions that may jump to the address in their second operand.
constexpr std::array<std::string_view, 12> kJumps{
    "DecrJumpZero", "Goto",      "IdxGE",   "IdxGT",  "Init",      "IsNull",
    "MustBeInt",    "NotExists", "NotNull", "SeekGE", "SeekRowid", "Transaction"};

}  // namespace

bool is_point_read(sqlite3* database, const std::string& sql) {
  const std::string explain = "EXPLAIN " + sql;
  sqlite3_stmt* handle = nullptr;
  const int size = static_cast<int>(explain.size() + 1);
  const int prepared = sqlite3_prepare_v2(database, explain.c_str(), size, &handle, nullptr);
  const OwnedStatement program(handle);
  if (prepared != SQLITE_OK) return false;
  // After Transaction, a program jumps back to its beginning once.
  bool belongs_to_cluster = false;
  int code = SQLITE_DONE;
  while ((code = sqlite3_step(handle)) == SQLITE_ROW) {
    const int address = sqlite3_column_int(handle, 0);
    const std::string_view name = reinterpret_cast<const char*>(sqlite3_column_text(handle, 1));
    const int target = sqlite3_column_int(handle, 3);
    if (std::ranges::find(kSteps, name) != kSteps.end()) continue;
    if (std::ranges::find(kJumps, name) == kJumps.end()) return false;
    if (name == "Transaction") {
      belongs_to_cluster = true;
    } else if (target <= address && !(name == "Goto" && belongs_to_cluster && target == 1)) {
      return false;
    }
  }
  return code == SQLITE_DONE;
}

}  // namespace quorate
