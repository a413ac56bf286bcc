// What a libSQL stream keeps between requests, beside the statements of its transaction. A plain
// value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/sql/session_counters.hpp"
#include "base/sql/sql_words.hpp"
#include "server/libsql/libsql_json.hpp"
#include "server/libsql/stream_pragmas.hpp"

namespace quorate {

struct StreamState {
  // Why the transaction cannot go on. by_commit: an earlier request has committed it. by_doubt: it
  // was sent whole, and nobody knows whether it is committed.
  enum class Broken : std::uint8_t { no, by_others, by_error, by_commit, by_doubt };

  // Notes whether the transaction can continue after this error.
  void note_break(const Error& error);
  // Returns the error for a statement of a broken transaction.
  Error refusal() const;
  // Notes what last_insert_rowid() and changes() return.
  void note_write(LibsqlAnswer& answer, std::string_view sql, SqlDialect dialect);
  // Returns the depth of the latest savepoint that the statement names.
  std::optional<std::size_t> find_savepoint(const SqlScan& scan) const;
  void end_transaction();

  // The last part of a baton.
  void put(Encoder& out) const;
  void get(Decoder& in);

  bool is_in_transaction = false;
  bool is_read_only = false;
  // It was begun by its first savepoint, and ends with it.
  bool is_savepoint = false;
  Broken broken = Broken::no;
  // Their names, by depth.
  std::vector<std::string> savepoints;
  StoredSql stored;
  StreamPragmas pragmas;
  SessionCounters counters;
  // A COMMIT of this keyed request has failed, and its transaction is still open. If the request
  // went on to commit it, its retry would run the statements in between outside of any. No baton
  // has it.
  bool has_failed_commit = false;
};

}  // namespace quorate
