#include "server/door/sql/former_database.hpp"

#include <SQLiteCpp/Column.h>
#include <SQLiteCpp/Statement.h>
#include <sqlite3.h>

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "engines/sqlite/base/sqlite_error.hpp"
#include "server/door/files/file_steps.hpp"
#include "server/door/sql/former_restore.hpp"
#include "server/door/sql/sql_runner.hpp"

namespace quorate::door {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kReadBytes = 8UL * 1024 * 1024;

// Returns nullopt if the file does not tell.
std::optional<bool> is_former(const fs::path& file, bool with_wal) {
  const auto found = attempt([&]() -> Result<std::optional<bool>> {
    if (!fs::is_regular_file(file)) return std::nullopt;
    SQLite::Database database = open_for_reading(file, with_wal);
    return has_former_tables(database);
  });
  return found.value_or(std::nullopt);
}

// Another version of SQLite may compute other keys for these indexes, and then cannot change or
// delete their rows.
void rebuild_computed_indexes(SQLite::Database& database) {
  std::vector<std::string> statements;
  SQLite::Statement indexes(
      database,
      "SELECT printf('REINDEX main.\"%w\"', i.name) FROM sqlite_schema AS t, "
      "pragma_index_list(t.name) AS i WHERE t.type = 'table' AND t.rootpage > 0 AND (i.partial OR "
      "EXISTS (SELECT 1 FROM pragma_index_info(i.name) WHERE cid = -2 OR cid IN (SELECT cid FROM "
      "pragma_table_xinfo(t.name) WHERE hidden = 2)))");
  while (indexes.executeStep()) statements.push_back(indexes.getColumn(0).getString());
  for (const std::string& statement : statements) database.exec(statement);
}

// Applies entries to an open database, each in a savepoint together with its position.
class Replay {
 public:
  explicit Replay(const NodeConfig& node)
      : node_(node), runner_(node.database), meta_(load_row(database())) {}

  SQLite::Database& database() { return runner_.database(); }
  Index applied() const { return meta_.applied.index; }

  // Returns true if a snapshot must now replace the database. After that, or after an error, this
  // object must be destroyed.
  Result<bool> apply(const Entry& entry) {
    auto is_replaced = attempt([&]() -> Result<bool> {
      database().exec("SAVEPOINT entry");
      meta_.applied = entry.position();
      auto changed = change(entry);
      if (!changed || *changed) return changed;
      store_row(database(), meta_);
      database().exec("RELEASE entry");
      return false;
    });
    if (is_replaced) return is_replaced;
    std::string why = is_replaced.error().message;
    if (why.ends_with('.')) why.pop_back();
    return fail(is_replaced.error().code,
                "entry " + std::to_string(entry.index) + " of its log cannot be applied: " + why);
  }

 private:
  Result<bool> change(const Entry& entry) {
    if (entry.kind == EntryKind::batch) {
      const auto batch = decode_sql_batch(*entry.payload);
      if (!batch) return fail(batch);
      if (auto done = run(*batch); !done) return fail(done);
    } else if (entry.kind == EntryKind::mode) {
      const auto mode = decode_mode_change(*entry.payload);
      if (!mode) return fail(mode);
      meta_.mode = to_string(*mode);
    } else if (entry.kind == EntryKind::membership) {
      meta_.membership = *entry.payload;
    } else if (entry.kind == EntryKind::restore) {
      const auto step = decode_restore_step(*entry.payload);
      if (!step) return fail(step);
      return apply_restore_step(node_, *step, meta_);
    }
    return false;
  }

  Result<void> run(const SqlBatch& batch) {
    if (!std::exchange(has_rebuilt_indexes_, true)) rebuild_computed_indexes(database());
    std::vector<std::pair<const IdempotencyKey*, WriteReceipt>> outcomes;
    for (const auto& [transaction, clock_us, seed] : batch.transactions) {
      meta_.clock_us = std::max(meta_.clock_us, clock_us);
      auto result = runner_.run(transaction, meta_.clock_us, seed);
      if (!result) return fail(result);
      if (!transaction.key) continue;
      outcomes.emplace_back(&*transaction.key, WriteReceipt{.transaction_id = transaction.id,
                                                            .index = meta_.applied.index,
                                                            .term = meta_.applied.term,
                                                            .mode = batch.mode,
                                                            .result = std::move(*result)});
    }
    // All keys of a batch expire by the clock of its last transaction.
    if (!outcomes.empty()) {
      ClusterKeys keys(database());
      for (auto& [key, receipt] : outcomes)
        keys.keep(former_outcome(*key, std::move(receipt)), meta_.clock_us);
      keys.remove_expired(meta_.clock_us, outcomes.size());
    }
    meta_.digest = to_string(batch.digest);
    return {};
  }

  const NodeConfig& node_;
  SqlRunner runner_;
  MetaRow meta_;
  bool has_rebuilt_indexes_ = false;
};

// Makes everything durable that the database holds.
Result<void> checkpoint(SQLite::Database& database) {
  if (database.execAndGet("PRAGMA wal_checkpoint(TRUNCATE)").getInt() == 0) return {};
  return fail(ErrorCode::io_error, "another program is using its database");
}

// Returns true if it has stopped at an entry that replaces the database.
Result<bool> apply_until_replaced(const NodeConfig& node, LogStore& log, Index last) {
  Replay replay(node);
  while (replay.applied() < last) {
    const auto entries = log.read(replay.applied() + 1, last, kReadBytes);
    if (!entries) return fail(entries);
    for (const Entry& entry : *entries) {
      if (auto is_replaced = replay.apply(entry); !is_replaced || *is_replaced) return is_replaced;
    }
  }
  if (auto durable = checkpoint(replay.database()); !durable) return fail(durable);
  return false;
}

}  // namespace

bool is_former_database(const NodeConfig& node) {
  std::error_code absent;
  if (node.witness || !fs::is_directory(node.log, absent)) return false;
  if (is_former(snapshot_of(node), false).value_or(false)) return true;
  const std::optional<bool> without_wal = is_former(node.database, false);
  // A database never returns to the former format.
  if (!without_wal.value_or(true)) return false;
  return (has_wal(node.database) ? is_former(node.database, true) : without_wal).value_or(false);
}

Result<FormerMeta> read_former_meta(const NodeConfig& node, bool checks_pages) {
  return attempt([&]() -> Result<FormerMeta> {
    const bool is_snapshot = is_former(snapshot_of(node), false).value_or(false);
    const fs::path file = is_snapshot ? snapshot_of(node) : fs::path(node.database);
    SQLite::Database database = open_for_reading(file, !is_snapshot && has_wal(node.database));
    if (checks_pages || is_snapshot) {
      // Other findings are about values, which versions of SQLite judge differently.
      const std::string verdict = database.execAndGet("PRAGMA quick_check(1)").getString();
      if (verdict.starts_with("***"))
        return fail(ErrorCode::corrupt, verdict.substr(verdict.find('\n') + 1));
    }
    const MetaRow row = load_row(database);
    auto membership = parse_membership(row.membership);
    if (!membership) return fail(membership);
    return FormerMeta{.cluster_id = row.cluster_id,
                      .node_id = row.node_id,
                      .applied = row.applied,
                      .membership = std::move(*membership),
                      .is_snapshot = is_snapshot};
  });
}

Result<void> try_entries(const NodeConfig& node, std::span<const Entry> entries) {
  if (entries.empty()) return {};
  return attempt([&]() -> Result<void> {
    Replay replay(node);
    // Closing the connection rolls it back.
    replay.database().exec("BEGIN");
    for (const Entry& entry : entries) {
      if (entry.kind == EntryKind::restore) break;
      if (auto applied = replay.apply(entry); !applied) return fail(applied);
    }
    return {};
  });
}

Result<void> install_former_snapshot(const NodeConfig& node) {
  return attempt([&] { return install_snapshot(node); });
}

Result<void> apply_entries(const NodeConfig& node, LogStore& log, Index last) {
  return attempt([&]() -> Result<void> {
    while (true) {
      const auto is_replaced = apply_until_replaced(node, log, last);
      if (!is_replaced) return fail(is_replaced);
      if (!*is_replaced) return {};
      if (auto installed = install_snapshot(node); !installed) return installed;
    }
  });
}

Result<void> convert_database(const NodeConfig& node, bool is_trusted) {
  return attempt([&] {
    SqlRunner connection(node.database);
    connection.database().exec("BEGIN IMMEDIATE");
    if (is_trusted) rebuild_computed_indexes(connection.database());
    convert_tables(connection.database());
    connection.database().exec("COMMIT");
    return checkpoint(connection.database());
  });
}

}  // namespace quorate::door
