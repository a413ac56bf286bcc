#include "engines/sqlite/diff/renumbered_rows.hpp"

#include <algorithm>
#include <cstdint>

namespace quorate::diff {
namespace {

// Returns how many statements it takes at least to get from one schema to the other.
std::uint32_t fewest_schema_statements(const ImageSchema& earlier, const ImageSchema& later) {
  std::uint32_t created = 0;
  bool differs = earlier.objects().size() != later.objects().size();
  for (const auto& [id, object] : later.objects()) {
    if (const auto was = earlier.objects().find(id); was != earlier.objects().end()) {
      differs = differs || was->second.sql != object.sql;
    } else if (const auto* table = later.find(id.second);
               table == nullptr || table->listed.owner.empty()) {
      ++created;
    }
  }
  return std::max(created, differs ? 1U : 0U);
}

// A row with a lower rowid appears as changed, or as inserted before a deleted one.
bool may_have_moved_rows(TableDifference whole) {
  whole.is_only_deleted = false;
  bool has_inserted = false;
  bool has_moved = false;
  whole.for_each_row([&](const DecodedRow* before, const DecodedRow* after) {
    has_inserted = has_inserted || before == nullptr;
    has_moved = before != nullptr && (after != nullptr || has_inserted);
    return !has_moved;
  });
  return has_moved;
}

}  // namespace

bool may_be_renumbered(const StateComparison& comparison, const TableDifference& table) {
  if (table.before.root == 0 || table.after.root == 0 || table.after.layout.has_primary_key)
    return false;
  const std::uint32_t statements =
      table.after.image.schema_cookie() - table.before.image.schema_cookie();
  return statements !=
             fewest_schema_statements(comparison.earlier_schema(), comparison.later_schema()) &&
         may_have_moved_rows(table);
}

}  // namespace quorate::diff
