#include "engines/sqlite/diff/reversal/key_actions.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate::diff {
namespace {

bool cascades_into(const ForeignKey& key, const ForeignKey& next) {
  if (key.on_update != "CASCADE" || !equal_ignoring_case(key.child, next.parent)) return false;
  return std::ranges::find_first_of(key.parts, next.parts, equal_ignoring_case,
                                    &ForeignKey::Part::child,
                                    &ForeignKey::Part::parent) != key.parts.end();
}

}  // namespace

bool update_resets_children(const ForeignKey& key, const std::vector<ForeignKey>& all) {
  std::vector<const ForeignKey*> reached{&key};
  for (std::size_t i = 0; i < reached.size(); ++i) {
    if (reached[i]->on_update.starts_with("SET")) return true;
    for (const ForeignKey& next : all) {
      if (cascades_into(*reached[i], next) && std::ranges::count(reached, &next) == 0)
        reached.push_back(&next);
    }
  }
  return false;
}

std::string has_newer_key(const std::string& parent, const std::vector<ForeignKey>& known,
                          std::string_view filter) {
  std::string columns;
  for (const ForeignKey& key : known) {
    if (!equal_ignoring_case(key.parent, parent)) continue;
    for (const ForeignKey::Part& part : key.parts)
      columns += fmt::format(", ({}, {})", quoted_text(key.child), quoted_text(part.child));
  }
  return fmt::format(
      "EXISTS (SELECT 1 FROM main.sqlite_master AS m, pragma_foreign_key_list(m.name) AS k\n"
      "      WHERE m.sql LIKE '%REFERENCES%' AND k.\"table\" = {} COLLATE NOCASE\n"
      "      AND {}\n"
      "      AND (m.name, k.\"from\") NOT IN (VALUES ('', ''){}))",
      quoted_text(parent), filter, columns);
}

}  // namespace quorate::diff
