#include "engines/sqlite/write/session_state.hpp"

#include <sqlite3.h>

#include <cstdlib>
#include <utility>

#include "base/util/quoting.hpp"
#include "engines/common/statement_reach.hpp"
#include "engines/sqlite/base/pragmas.hpp"
#include "engines/sqlite/schema/dumped_virtual_table.hpp"
#include "engines/sqlite/schema/rebuilt_table.hpp"
#include "engines/sqlite/schema/references.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "engines/sqlite/write/draft_space.hpp"

namespace quorate {
namespace {

// As SQLite reads the value of a PRAGMA.
bool is_on(const std::string& value) {
  return value == "on" || value == "yes" || value == "true" ||
         (!value.starts_with('-') && std::strtol(value.c_str(), nullptr, 0) != 0);
}

int setting(SQLite::Database& database, const std::string& name) {
  return database.execAndGet("PRAGMA main." + name).getInt();
}

// Whoever sends such a thing alone counts on it for the next transactions.
std::unexpected<Error> would_be_lost(const std::string& what) {
  return fail(ErrorCode::forbidden_sql,
              what +
                  " lasts until the end of its transaction. Send it in one transaction with the "
                  "statements that need it.");
}

std::unexpected<Error> would_uncover(const std::string& name) {
  return fail(ErrorCode::forbidden_sql,
              "temp." + name + " ends with its transaction, and later statements would use main." +
                  name + " instead. Drop it first, or give it another name.");
}

}  // namespace

void SessionState::begin(const Transaction& transaction) {
  is_alone_ = transaction.statements.size() == 1 && !transaction.statements.front().repetition;
  is_interactive_ = !transaction.is_load && !transaction.statements.empty() &&
                    transaction.statements.front().repetition;
  keeps_orphans_ = may_ignore_checks_ = transaction.keeps_orphans;
  is_changed_ = has_set_auto_vacuum_ = false;
  missing_before_.reset();
  connection_.authorizer().begin_session(transaction.is_dump);
  wants_references_ = !transaction.checks_references_at_end;
  enforce_references(wants_references_);
}

void SessionState::before_statement() {
  if (!enforces_references_ && !missing_before_ && !keeps_orphans_)
    missing_before_.emplace(connection_.database());
}

// PRAGMA foreign_keys does nothing within a transaction.
void SessionState::enforce_references(bool enforces) {
  if (std::exchange(enforces_references_, enforces) == enforces) return;
  is_stale_ = true;
  sqlite3_db_config(connection_.handle(), SQLITE_DBCONFIG_ENABLE_FKEY, enforces ? 1 : 0, nullptr);
}

Result<bool> SessionState::try_run(std::string_view sql, const SharedValue<Rights>& rights) {
  if (is_alone_ && is_savepoint(sql)) return would_be_lost("A savepoint");
  if (const std::optional<DumpedVirtualTable> table = dumped_virtual_table_of(sql)) {
    if (auto permitted = check_rights(rights, {.defines = true}); !permitted)
      return fail(permitted);
    is_changed_ = is_stale_ = true;
    if (auto added = add_virtual_table(connection_, *table); !added) return fail(added);
    return true;
  }
  const std::optional<Pragma> pragma = pragma_of(sql);
  const bool frees_pages = pragma && pragma->name == "incremental_vacuum";
  const bool sets_vacuum = pragma && pragma->name == "auto_vacuum" && pragma->value;
  if (!frees_pages && !sets_vacuum && !is_vacuum(sql))
    return pragma && pragma->value ? try_set(*pragma, rights) : false;
  if (auto permitted = check_rights(rights, {.defines = true}); !permitted) return fail(permitted);
  is_changed_ = is_stale_ = true;
  if (frees_pages) {
    connection_.database().exec("PRAGMA main.incremental_vacuum(" +
                                quoted_name(pragma->value.value_or("0")) + ")");
    return true;
  }
  if (auto done = sets_vacuum ? set_auto_vacuum(*pragma->value) : vacuum(); !done)
    return fail(done);
  return true;
}

Result<bool> SessionState::try_set(const Pragma& pragma, const SharedValue<Rights>& rights) {
  const bool is_references = pragma.name == "foreign_keys";
  const bool defers = pragma.name == "defer_foreign_keys";
  const bool ignores_checks = may_ignore_checks_ && pragma.name == "ignore_check_constraints";
  if (auto permitted = check_rights(rights, {.defines = ignores_checks}); !permitted)
    return fail(permitted);
  if (!is_references && !defers && !ignores_checks && pragma.name != "legacy_alter_table" &&
      pragma.name != "recursive_triggers")
    return false;
  const bool value = is_on(pragma.value.value_or(""));
  if (is_alone_ && !defers && value != is_references) return would_be_lost("PRAGMA " + pragma.name);
  if (is_references) {
    enforce_references(wants_references_ = value);
  } else {
    is_changed_ = is_stale_ = true;
    connection_.database().exec("PRAGMA " + pragma.name + (value ? " = 1" : " = 0"));
  }
  return true;
}

// SQLite needs VACUUM to switch it on or off, except in a new database, which this one never is.
Result<void> SessionState::set_auto_vacuum(const std::string& value) {
  has_set_auto_vacuum_ = true;
  SQLite::Database& database = connection_.database();
  database.exec("PRAGMA main.auto_vacuum = " + quoted_name(value));
  return has_no_user_objects(database) && setting(database, "auto_vacuum") == 0 ? vacuum()
                                                                                : Result<void>();
}

Result<void> SessionState::vacuum() {
  if (auto whole = check_deferred(); !whole) return whole;
  return vacuum_draft(connection_);
}

// Scripts that defer foreign keys do so to rebuild a table, and mean the other tables to stay.
Result<void> SessionState::before_drop(const std::string& table) {
  if (is_changed_ && setting(connection_.database(), "defer_foreign_keys") != 0)
    enforce_references(false);
  const bool may_be_step = is_alone_ ? !keeps_orphans_ : is_interactive_ && enforces_references_;
  if (may_be_step && has_successor(connection_.database(), table)) {
    enforce_references(false);
    // The rows that others refer to are in the copy, which the next transaction renames.
    keeps_orphans_ |= is_alone_;
  }
  before_statement();
  return enforces_references_ ? check_droppable(connection_.database(), table) : Result<void>();
}

Result<void> SessionState::check_deferred() const {
  int unresolved = 0;
  int highest = 0;
  sqlite3_db_status(connection_.handle(), SQLITE_DBSTATUS_DEFERRED_FKS, &unresolved, &highest, 0);
  if (unresolved == 0) return {};
  return fail(Error{.code = ErrorCode::constraint_failed,
                    .message = "FOREIGN KEY constraint failed: at the end of the transaction a row "
                               "still refers to a missing one.",
                    .constraint = FailedConstraint{"foreign_key"}});
}

// A client that takes its transactions for one connection would go on with the table underneath.
Result<void> SessionState::check_temporary() {
  SQLite::Statement left(connection_.database(), "SELECT name, type FROM temp.sqlite_master");
  while (left.executeStep()) {
    const std::string name = left.getColumn(0).getString();
    const std::string type = left.getColumn(1).getString();
    if (type == "trigger" && is_alone_) return would_be_lost("A temporary trigger");
    if ((type != "table" && type != "view") || is_sqlite_object(name.c_str()) ||
        !find_table(connection_.handle(), name))
      continue;
    return would_uncover(name);
  }
  return {};
}

Result<void> SessionState::finish(const Transaction& last_step) {
  SQLite::Database& database = connection_.database();
  if (missing_before_ && !keeps_orphans_ && !last_step.keeps_orphans) {
    if (auto checked = missing_before_->check_none_added(database); !checked) return checked;
  }
  if (!is_changed()) return {};
  if (auto checked = check_temporary(); !checked) return checked;
  is_stale_ = true;
  // The next VACUUM would use a mode that was only asked for.
  if (has_set_auto_vacuum_)
    database.exec("PRAGMA main.auto_vacuum = " + std::to_string(setting(database, "auto_vacuum")));
  // A change of temp_store deletes the temporary database.
  database.exec(
      "COMMIT; PRAGMA temp_store = MEMORY; PRAGMA temp_store = FILE; PRAGMA legacy_alter_table = 0;"
      "PRAGMA recursive_triggers = 0; PRAGMA defer_foreign_keys = 0;"
      "PRAGMA ignore_check_constraints = 0; BEGIN IMMEDIATE");
  return {};
}

}  // namespace quorate
