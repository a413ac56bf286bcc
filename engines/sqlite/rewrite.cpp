#include "engines/sqlite/rewrite.hpp"

#include <set>
#include <utility>

#include "core/changes.hpp"
#include "engines/sqlite/pragmas.hpp"
#include "engines/sqlite/table_shape.hpp"

namespace quorate {
namespace {

std::int64_t count_rows(Writer& writer, const std::string& table) {
  const std::string sql = "SELECT count(*) FROM main." + quorate::quoted(table) + " NOT INDEXED";
  return writer.connection().database().execAndGet(sql).getInt64();
}

std::unexpected<Error> unfit(const std::string& why) {
  return fail(ErrorCode::replica_mismatch,
              "SQLite has accepted rows that do not fit their table once they are stored, in this "
              "transaction or in one that ran with it. " +
                  why);
}

}  // namespace

Result<void> Rewrite::take_changes(Writer& runner, std::size_t max_bytes) {
  std::set<std::string> tables;
  for (bool is_last = false; !is_last;) {
    Result<ChangesPart> part = runner.changes(max_bytes);
    if (!part) return fail(part);
    for (ChangesReader reader(part->bytes); reader.next();) {
      if (reader.change().kind == ChangeKind::table) tables.emplace(reader.change().text);
    }
    is_last = part->is_last;
    parts_.push(std::move(part->bytes));
  }
  TableShapes shapes(runner.connection().database());
  for (const std::string& table : tables) {
    const TableShape* const shape = shapes.find(table);
    if (shape != nullptr && shape->unique == TableShape::kAllColumns)
      rows_[table] = count_rows(runner, table);
  }
  return {};
}

Result<ChangesPart> Rewrite::apply_next(Writer& applier) {
  if (parts_.empty()) return ChangesPart{.is_last = true};
  ChangesPart part{.bytes = parts_.pop(), .is_last = parts_.empty()};
  if (const auto applied = applier.apply(part.bytes); !applied) {
    const Error& error = applied.error();
    return is_database_failure(error.code) ? fail(applied) : unfit(error.message);
  }
  if (!part.is_last) return part;
  for (const auto& [table, rows] : rows_) {
    if (count_rows(applier, table) != rows)
      return unfit("Two rows of " + table + " would have the same value in a unique index.");
  }
  return part;
}

}  // namespace quorate
