// The PRAGMAs that a libSQL client sets for its connection: foreign_keys, recursive_triggers,
// legacy_alter_table and query_only. The leader forgets them with each transaction, so the stream
// keeps them, and repeats them wherever they matter. A plain value.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "base/data/bytes.hpp"
#include "base/sql/sql_words.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

enum class StreamPragma : std::uint8_t {
  foreign_keys,
  recursive_triggers,
  legacy_alter_table,
  query_only
};

// A statement that reads or sets one of them.
struct PragmaUse {
  StreamPragma pragma = {};
  std::string_view name;
  std::optional<bool> value;
};
std::optional<PragmaUse> stream_pragma_of(const SqlScan& scan, SqlDialect dialect);

// Holds which of them differ from their defaults. For foreign_keys, that means only that the open
// transaction has switched them off; OpenTransaction has the setting that it began with.
class StreamPragmas {
 public:
  bool is_on(StreamPragma pragma) const;
  void set(StreamPragma pragma, bool is_on);

  // Returns what must run before these statements, which are a transaction of their own.
  std::vector<Statement> before(const std::vector<Statement>& statements) const;

  // Returns what must run before the next write of the open transaction.
  std::vector<Statement> unsent() const;
  void note_sent();
  // Going back to a savepoint may have dropped them from the transaction's statements.
  void note_rollback() { unsent_ |= sent_; }
  // Whether the open transaction has had its foreign keys off.
  bool has_sent_foreign_keys() const;
  void end_transaction();

  // Writes nothing while all have their defaults, so that the last release can read the baton.
  void put(Encoder& out) const;
  // Must be the last part of its input.
  void get(Decoder& in);

 private:
  std::vector<Statement> statements_for(std::uint8_t pragmas) const;

  // These have a bit for each StreamPragma.
  std::uint8_t changed_ = 0;
  // The open transaction has been given a value.
  std::uint8_t sent_ = 0;
  // The open transaction may have another value.
  std::uint8_t unsent_ = 0;
};

}  // namespace quorate
