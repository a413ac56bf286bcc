// Writes the SQL for an undo plan.
//
// The sqlite3 shell continues after an error, and some errors end the transaction. So:
// - Three steps check, write and verify. Each is one statement, which runs only after the one
//   before it has succeeded. Its triggers and tables are temporary, and end with the transaction.
// - Each change of the schema follows a SAVEPOINT, so none is ever committed by itself.
// - The statement before the only COMMIT rolls back unless the third step has succeeded.
#pragma once

#include "engines/sqlite/diff/undo_sql/staged_rows.hpp"
#include "engines/sqlite/diff/undo_sql/undo_plan.hpp"

namespace quorate::diff {

void write_undo_script(const UndoPlan& plan, const ScriptSink& write);

}  // namespace quorate::diff
