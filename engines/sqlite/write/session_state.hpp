// What a client's transaction changes about the connection that all of them share: settings,
// temporary objects and savepoints. None of it outlasts the transaction.
//
// Such a transaction ends with a commit in the draft, which decides nothing yet, and after which
// SQLite can forget all of that. If it is not kept, the connection is closed.
//
// Threads: the connection's. Everything here may throw SQLite::Exception.
#pragma once

#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/connection/connection.hpp"
#include "engines/sqlite/schema/missing_rows.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

class SessionState {
 public:
  explicit SessionState(Connection& connection) : connection_(connection) {}

  void begin(const Transaction& transaction);
  void before_statement();
  // Runs VACUUM, a PRAGMA that sets something, or what a dump has in place of CREATE VIRTUAL TABLE.
  // Returns false for any other statement.
  Result<bool> try_run(std::string_view sql, const SharedValue<Rights>& rights);
  // Must be called before DROP TABLE. Error: constraint_failed, if other tables would lose rows.
  Result<void> before_drop(const std::string& table);
  void after_statement() { enforce_references(wants_references_); }

  // Error: constraint_failed, if a deferred foreign key is violated now.
  Result<void> check_deferred() const;
  // Checks what has not been enforced, and returns the connection to its usual state.
  Result<void> finish(const Transaction& last_step);

  // Whether neither a savepoint nor a rollback undoes what the transaction has done.
  bool is_changed() const { return is_changed_ || connection_.authorizer().has_changed_session(); }
  // Whether compiled statements may touch other tables than they did, since the last call.
  bool take_stale() { return std::exchange(is_stale_, false); }

 private:
  Result<bool> try_set(const Pragma& pragma, const SharedValue<Rights>& rights);
  Result<void> set_auto_vacuum(const std::string& value);
  Result<void> vacuum();
  Result<void> check_temporary();
  void enforce_references(bool enforces);

  Connection& connection_;
  bool is_alone_ = false;
  // A client sends it in several requests.
  bool is_interactive_ = false;
  // Its references are not checked at its end.
  bool keeps_orphans_ = false;
  // It is a dump, whose rows need not fit their CHECK constraints either.
  bool may_ignore_checks_ = false;
  bool is_changed_ = false;
  bool is_stale_ = false;
  bool wants_references_ = true;
  bool enforces_references_ = true;
  bool has_set_auto_vacuum_ = false;
  // As they were before the first statement that ran without foreign keys.
  std::optional<MissingRows> missing_before_;
};

}  // namespace quorate
