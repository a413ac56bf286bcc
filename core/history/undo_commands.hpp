// The command that reverses a transaction of the history, as a new one (core/commands/command.hpp).
//
// Errors of its transaction:
//
//   not_found            there is no such transaction, or the client may read none of its tables
//   not_permitted        the client may not write to one of its tables
//   precondition_failed  it cannot be undone at all; the message says why
//   version_conflict     rows are in conflict, and are not to be skipped; a dry run names them
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/history/history_query.hpp"
#include "core/history/later_definitions.hpp"
#include "protocol/sql/transaction.hpp"

namespace quorate {

struct UndoOptions {
  // The transaction must then be one that is only tried: see is_only_tried().
  bool is_dry_run = false;
  bool skips_conflicts = false;
  // Where it is uncertain which row a reference meant, it is the one that has the key.
  bool trusts_keys = false;
};

// What a search of the history has found.
struct UndoTarget {
  std::string transaction_id;
  // The block in which it begins. Index 0 if it was not found.
  HistoryPlace place = {};
  // The last entry that was searched, and whether a restore came between the two.
  std::uint64_t searched_through = 0;
  bool is_before_restore = false;
  // Those of the entries in between, without its own.
  LaterDefinitions definitions = {};
};

// Its result is an UndoReport.
struct UndoCommand {
  UndoOptions options = {};
  UndoTarget target = {};
};

struct UndoReport {
  // Each of the two lists ends at so many rows, or before it exceeds so many bytes.
  static constexpr std::size_t kListedRows = 100;
  static constexpr std::size_t kListedBytes = 256UL * 1024;

  // Counts what the undo does.
  struct Table {
    std::string name;
    std::uint64_t inserted = 0;
    std::uint64_t updated = 0;
    std::uint64_t deleted = 0;
  };
  struct Conflict {
    // As in docs/reference/undo.md, such as "key_taken".
    std::string reason;
    std::string detail;
    // A history block with one inserted row. Only the values of its key are set.
    std::string key;
  };

  // Of the transaction that is undone.
  std::uint64_t index = 0;
  std::int64_t time_us = 0;
  std::string user = {};
  std::vector<std::string> unrecorded_tables = {};

  std::vector<Table> tables = {};
  // A history block with the first rows that the undo changes.
  std::string changes = {};
  std::vector<Conflict> conflicts = {};
  std::uint64_t conflicts_total = 0;
  // Tables that triggers feed from the changed ones, and that the undo does not put right.
  std::vector<std::string> stale_tables = {};
  // Tables whose rows the undo has told by their keys alone.
  std::vector<std::string> unverified_tables = {};

  std::uint64_t changes_total() const;
};

StatementResult to_result(const UndoReport& report);
// Returns nullopt unless the last statement has a result that to_result() makes.
std::optional<UndoReport> undo_report_in(const TransactionResult& result);

}  // namespace quorate
