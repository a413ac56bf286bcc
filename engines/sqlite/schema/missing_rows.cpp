#include "engines/sqlite/schema/missing_rows.hpp"

#include <SQLiteCpp/Statement.h>

#include <algorithm>
#include <array>
#include <functional>
#include <vector>

#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/schema/table_list.hpp"

namespace quorate {
namespace {

struct BrokenKey {
  std::string child;
  std::string parent;
  int id = 0;
};

// For the foreign key ?2 of the table ?1: the values of its row `c` as one text, which is NULL if
// one of them is, and the condition under which it refers to the row `p`.
constexpr const char* kKeyTerms = R"(
SELECT group_concat(format('hex(c."%w") || iif(c."%w" IS NULL, NULL, '','')', k."from", k."from"),
                    ' || ' ORDER BY k.seq),
       group_concat(format('p."%w" = +c."%w"', x.name, k."from"), ' AND '), count(x.name)
FROM pragma_foreign_key_list(?1, 'main') k LEFT JOIN pragma_table_xinfo(k."table", 'main') x
  ON iif(k."to" IS NULL, x.pk = k.seq + 1, x.name = k."to" COLLATE NOCASE)
WHERE k.id = ?2)";

void add_broken_keys(SQLite::Database& database, const std::string& argument,
                     std::vector<BrokenKey>& keys) {
  SQLite::Statement violations(database, "PRAGMA main.foreign_key_check" + argument);
  while (violations.executeStep()) {
    BrokenKey key{.child = violations.getColumn(0).getString(),
                  .parent = violations.getColumn(2).getString(),
                  .id = violations.getColumn(3).getInt()};
    const auto is_same = [&key](const BrokenKey& each) {
      return each.id == key.id && each.child == key.child;
    };
    if (std::none_of(keys.rbegin(), keys.rend(), is_same)) keys.push_back(std::move(key));
  }
}

// Without those that do not fit their parent's key, which the transaction may be about to mend.
std::vector<BrokenKey> broken_keys_before(SQLite::Database& database) {
  std::vector<BrokenKey> keys;
  const auto try_add = [&](const std::string& argument) {
    try {
      add_broken_keys(database, argument, keys);
      return true;
    } catch (const SQLite::Exception& exception) {
      if (to_error(exception).code != ErrorCode::sql_error) throw;
      return false;
    }
  };
  if (try_add("")) return keys;
  for (const ListedTable& table : list_tables(database.getHandle())) {
    if (table.type == "table") try_add("(" + quoted_name(table.name) + ")");
  }
  return keys;
}

// Calls `each` with both hashes of a missing row's key, and the number of rows that refer to it.
using MissingHashes = std::array<std::size_t, 2>;
void for_each_missing(SQLite::Database& database, const BrokenKey& key,
                      const std::function<void(const MissingHashes&, std::int64_t)>& each) {
  SQLite::Statement terms(database, kKeyTerms);
  terms.bind(1, key.child);
  terms.bind(2, key.id);
  terms.executeStep();
  std::string sql = "SELECT " + terms.getColumn(0).getString() + ", count(*) FROM main." +
                    quoted_name(key.child) + " c";
  if (terms.getColumn(2).getInt() != 0) {
    sql += " WHERE NOT EXISTS (SELECT 1 FROM main." + quoted_name(key.parent) + " p WHERE " +
           terms.getColumn(1).getString() + ")";
  }
  SQLite::Statement missing(database, sql + " GROUP BY 1");
  const std::hash<std::string> hash;
  while (missing.executeStep()) {
    if (missing.getColumn(0).isNull()) continue;
    const std::string values = missing.getColumn(0).getString();
    each({hash(values + " to " + to_lower(key.parent)),
          hash(values + " from " + to_lower(key.child) + " " + std::to_string(key.id))},
         missing.getColumn(1).getInt64());
  }
}

}  // namespace

MissingRows::MissingRows(SQLite::Database& database) {
  for (const BrokenKey& key : broken_keys_before(database)) {
    for_each_missing(database, key, [this](const MissingHashes& hashes, std::int64_t rows) {
      for (const std::size_t hash : hashes) known_[hash] = std::max(known_[hash], rows);
    });
  }
}

Result<void> MissingRows::check_none_added(SQLite::Database& database) const {
  std::vector<BrokenKey> keys;
  add_broken_keys(database, "", keys);
  for (const BrokenKey& key : keys) {
    bool is_new = known_.empty();
    const auto compare = [&](const MissingHashes& hashes, std::int64_t rows) {
      is_new |= std::ranges::none_of(hashes, [&](std::size_t hash) {
        const auto found = known_.find(hash);
        return found != known_.end() && rows <= found->second;
      });
    };
    if (!is_new) for_each_missing(database, key, compare);
    if (!is_new) continue;
    return fail(Error{.code = ErrorCode::constraint_failed,
                      .message = "FOREIGN KEY constraint failed: at the end of the transaction, a "
                                 "row of " +
                                 key.child + " refers to a missing one of " + key.parent + ".",
                      .constraint = FailedConstraint{"foreign_key", key.child}});
  }
  return {};
}

}  // namespace quorate
