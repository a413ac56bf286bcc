// Decides what a client's SQL may do on a connection. SQLite calls it while compiling a statement.
//
// On every connection, it rejects ATTACH, DETACH, BEGIN and COMMIT, functions that reach outside
// the database, and PRAGMAs outside a short list. On a writer, it also rejects statements that
// change or read _cluster_ tables: a view or trigger that reads one would remain in a backup, where
// the table is missing. Queries may read _cluster_meta, but not the accounts in it, and may have
// neither savepoints nor temporary objects.
#pragma once

#include <string>

#include "engines/common/statement_reach.hpp"

struct sqlite3;

namespace quorate {

class Authorizer {
 public:
  enum class Role { writer, reader };

  // Installs itself on the connection, where it stays until the connection is closed.
  Authorizer(sqlite3* database, Role role);
  Authorizer(const Authorizer&) = delete;
  Authorizer& operator=(const Authorizer&) = delete;

  // While this exists, the connection compiles and runs a client's statement. Otherwise, it runs
  // Quorate's own SQL, which is not restricted.
  class ClientScope {
   public:
    explicit ClientScope(Authorizer& authorizer);
    ~ClientScope() { authorizer_.client_ = false; }
    ClientScope(const ClientScope&) = delete;
    ClientScope& operator=(const ClientScope&) = delete;

   private:
    Authorizer& authorizer_;
  };

  // Why the last client statement was rejected; empty if it was not.
  const std::string& refusal() const { return refusal_; }

  // The table that the last statement drops, or empty.
  const std::string& dropped_table() const { return dropped_; }

  // What the last compiled statement touches.
  const StatementReach& reach() const { return reach_; }
  // Whether the last compiled statement uses LIKE or GLOB.
  bool uses_patterns() const { return uses_patterns_; }

  // Whether a statement about a savepoint or a temporary object was compiled since
  // begin_session().
  bool has_changed_session() const { return has_changed_session_; }
  void begin_session(bool loads_dump) {
    has_changed_session_ = false;
    loads_dump_ = loads_dump;
  }
  // A name in double quotes is never a string, except in the definitions of a dump.
  bool loads_dump() const { return loads_dump_; }

 private:
  struct Action {
    int code;
    const char* first;
    const char* second;
    const char* database;
  };

  static int callback(void* self, int code, const char* first, const char* second,
                      const char* database, const char* trigger);
  int decide(const Action& action);
  static bool is_connecting_table(const Action& action);
  int decide_read(const Action& action);
  int decide_definition(const Action& action);
  int decide_pragma(const Action& action);
  int refuse(std::string reason);
  int change_session();

  Role role_;
  bool client_ = false;
  std::string refusal_;
  std::string dropped_;
  StatementReach reach_;
  bool uses_patterns_ = false;
  bool has_changed_session_ = false;
  bool loads_dump_ = false;
};

// Returns true for names that are reserved for Quorate: _cluster_..., in any case.
bool is_cluster_object(const char* name);
// Returns true for names that are reserved for SQLite, such as sqlite_schema and sqlite_sequence.
bool is_sqlite_object(const char* name);

}  // namespace quorate
