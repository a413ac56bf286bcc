#include "engines/sqlite/diff/undo_sql/undo_plan.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "engines/sqlite/base/statement_text.hpp"
#include "engines/sqlite/diff/renumbered_rows.hpp"
#include "engines/sqlite/diff/undo_sql/derived_values.hpp"
#include "engines/sqlite/diff/undo_sql/earlier_parents.hpp"
#include "engines/sqlite/diff/undo_sql/exact_literal.hpp"
#include "engines/sqlite/diff/undo_sql/quoted_strings.hpp"

namespace quorate::diff {
namespace {

constexpr std::string_view kUnprintable =
    "its definition has a control character, or is more than one statement";

class UndoPlanner {
 public:
  UndoPlanner(const StateComparison& comparison, const RowChoice& choice, bool skips_conflicts)
      : comparison_(comparison),
        earlier_(comparison.earlier_schema()),
        later_(comparison.later_schema()),
        choice_(choice),
        plan_{.comparison = comparison,
              .skips_conflicts = skips_conflicts,
              .foreign_keys = earlier_.foreign_keys()} {}

  UndoPlan plan() && {
    for (const TableDifference& difference : comparison_.tables()) consider_table(difference);
    put_children_first(plan_.tables, plan_.foreign_keys);
    consider_virtual_tables();
    for (const ReversedTable& table : plan_.tables) consider_triggers(table);
    for (const auto* const each : earlier_.in_stored_order()) consider_dropped(*each);
    if (!comparison_.choice().is_only_deleted) consider_newer_schema();
    find_lowered_counters();
    write_notes();
    return std::move(plan_);
  }

 private:
  void leave(const Definition& object, std::string_view cause) {
    if (object.kind() == "table" && !left_tables_.insert(object.name()).second) return;
    std::string sentence = fmt::format("{} cannot be reversed: {}.", object.title(), cause);
    sentence.front() = to_upper(sentence.substr(0, 1)).front();
    if (plan_.skips_conflicts) return plan_.left.push_back(std::move(sentence));
    throw ThrownError({.code = ErrorCode::precondition_failed,
                       .message = sentence + " To reverse the rest, add \"skip_conflicts\"." +
                                  std::string(kForkAdvice)});
  }

  void leave_table(const std::string& name, std::string_view cause) {
    leave({"table", name, ""}, cause);
  }

  // A user who names a table says that it is an ordinary one.
  const ImageSchema::Table* owner_of(const ImageSchema& schema, const std::string& name) const {
    const ImageSchema::Table* const table = schema.find(name);
    if (table == nullptr || (table->listed.owner.empty() && choice_.tables.contains(name)))
      return nullptr;
    return virtual_owner_of(schema, *table);
  }

  std::string obstacle_in_keys(const ReversedTable& table) const {
    const TableDifference& difference = *table.difference;
    for (const ForeignKey& key : plan_.foreign_keys) {
      const bool is_parent = equal_ignoring_case(key.parent, difference.name);
      if (!is_parent && key.child != difference.name) continue;
      if (!is_plain_text(key.parent + key.child + key.matches()) ||
          !std::ranges::all_of(key.parts, is_plain_text, &ForeignKey::Part::collation))
        return "a name in a foreign key has a control character";
      if (is_parent && table.rows.changed + table.rows.inserted != 0 &&
          columns_of_key(difference.before.layout, key, &ForeignKey::Part::parent).empty())
        return "a foreign key refers to a generated column of it";
    }
    return "";
  }

  std::string obstacle_in(ReversedTable& table) const {
    const TableDifference& difference = *table.difference;
    if (difference.after.root != 0 && difference.before.layout != difference.after.layout)
      return "its columns or its key changed between the two points";
    std::string cause = table.survey();
    if (!cause.empty() || total_of(table.rows) == 0) return cause;
    if (may_be_renumbered(comparison_, difference))
      return "it has no primary key, and a VACUUM or a schema change between the two points may "
             "have renumbered its rows";
    cause = obstacle_in_layout(difference.name, difference.before.layout);
    return cause.empty() ? obstacle_in_keys(table) : cause;
  }

  // Returns whether it has rows to put back. They count as those of the named table.
  bool add_rows(const TableDifference& difference, const std::string& name) {
    const ImageSchema::Table* const now = later_.find(difference.name);
    ReversedTable table{.difference = &difference,
                        .definition = (now ? now : earlier_.find(difference.name))->object.sql};
    std::string cause = obstacle_in(table);
    if (now != nullptr && now->object.root == 0) cause = "it has become a virtual table";
    if (!cause.empty()) leave_table(name, cause);
    if (!cause.empty() || total_of(table.rows) == 0) return false;
    plan_.tables.push_back(std::move(table));
    return true;
  }

  void consider_table(const TableDifference& difference) {
    if (difference.before.root == 0 || owner_of(earlier_, difference.name) != nullptr) return;
    if (choice_.includes(difference.name)) {
      add_rows(difference, difference.name);
    } else if (difference.after.root == 0 || total_of(difference.count()) != 0) {
      unchosen_.push_back(difference.name);
    }
  }

  void consider_virtual_tables() {
    const std::vector<ReversedTable> ordinary = plan_.tables;
    for (const auto& [name, table] : earlier_.tables()) {
      if (table.object.root != 0) continue;
      const VirtualTable index(comparison_, table, ordinary);
      if (!choice_.includes(name) && !index.is_fed()) {
        if (index.has_changed()) unchosen_.push_back(name);
        continue;
      }
      const VirtualTable::Upkeep upkeep = upkeeps_[name] = index.upkeep();
      if (upkeep == VirtualTable::Upkeep::none) continue;
      const ImageSchema::Table* const now = later_.find(name);
      if (now != nullptr && now->object.sql != table.object.sql) {
        leave_table(name, "its definition changed between the two points");
      } else if (!is_plain_text(name) ||
                 !std::ranges::all_of(index.text_columns(), is_plain_text)) {
        leave_table(name, "a name in it has a control character");
      } else if (upkeep == VirtualTable::Upkeep::impossible) {
        leave_table(name, "it is a virtual table that neither a rebuild nor its triggers restore");
      } else if (upkeep == VirtualTable::Upkeep::rebuild) {
        plan_.rebuilt.push_back(name);
      } else if (upkeep == VirtualTable::Upkeep::rows) {
        add_texts(name, index);
      }
    }
  }

  void add_texts(const std::string& name, const VirtualTable& index) {
    const auto texts =
        std::ranges::find(comparison_.tables(), index.text_table(), &TableDifference::name);
    if (texts == comparison_.tables().end() || !add_rows(*texts, name)) return;
    plan_.text_tables[texts->name] = {.name = name, .columns = index.text_columns()};
    if (index.is_fed())
      plan_.notes.push_back("The SQL gives " + name +
                            " its earlier texts. They do not follow a row that has been edited "
                            "since, is left, or gets another rowid.");
  }

  // Without this, the table's rows cannot be written at all.
  void consider_triggers(const ReversedTable& table) {
    TableTriggers triggers = plan_triggers(comparison_, table, upkeeps_);
    for (const Definition& trigger : triggers.final) {
      if (triggers.is_replaced && !trigger.is_printable())
        refuse_reversal(triggers.table,
                        "as to " + trigger.title() + ", " + std::string(kUnprintable));
    }
    plan_.triggers[table.difference->name] = std::move(triggers);
  }

  void consider_dropped(const ImageSchema::NamedObject& each) {
    const auto& [id, object] = each;
    const ImageSchema::Table* const table = earlier_.find(object.table);
    const std::string& name = table == nullptr ? object.table : table->listed.name;
    if (later_.objects().contains(id) || owner_of(earlier_, name) != nullptr ||
        left_tables_.contains(name) || (!choice_.includes(name) && !upkeeps_.contains(name)) ||
        (id.first == "trigger" && plan_.triggers.contains(name)))
      return;
    Definition definition(id.first, id.second, object.sql);
    if (!definition.is_printable() && id.first == "table")
      refuse_reversal(name, std::string(kUnprintable));
    if (!definition.is_printable()) return leave(definition, kUnprintable);
    if (table != nullptr && table->object.root != 0 &&
        (id.first == "table" || id.first == "index")) {
      const auto requote = id.first == "table" ? requote_table : requote_index;
      definition = definition.respelled(requote(object.sql, earlier_.all_columns(name)));
    }
    // A unique index of a table that has stayed may not fit the mistaken rows.
    const bool is_early = id.first == "table" || id.first == "view" ||
                          (id.first == "index" && later_.find(name) == nullptr);
    (is_early ? plan_.early : plan_.late).push_back(std::move(definition));
  }

  void consider_newer_schema() {
    for (const auto& [id, object] : later_.objects()) {
      if (!choice_.includes(object.table) || owner_of(later_, object.table) != nullptr) continue;
      const auto was = earlier_.objects().find(id);
      if (was != earlier_.objects().end() && was->second.sql == object.sql) continue;
      leave({id.first, id.second, ""}, was == earlier_.objects().end()
                                           ? "it was created or renamed between the two points"
                                           : "its definition changed between the two points");
    }
  }

  void find_lowered_counters() {
    const ImageSchema::Counters now = later_.read_counters(comparison_.later_image());
    for (const auto& [name, highest] : earlier_.read_counters(comparison_.earlier_image())) {
      if (choice_.includes(name) && !left_tables_.contains(name) &&
          (!now.contains(name) || now.at(name) < highest))
        plan_.counters.emplace(name, highest);
    }
  }

  void write_notes() {
    std::vector<std::string>& notes = plan_.notes;
    notes.insert(notes.begin(), plan_.left.begin(), plan_.left.end());
    for (const auto* const objects : {&plan_.early, &plan_.late}) {
      for (const Definition& object : *objects) {
        if (object.kind() != "index" || objects == &plan_.late)
          notes.push_back("The SQL creates " + object.title() + " again.");
      }
    }
    for (const std::string& name : plan_.rebuilt)
      notes.push_back("The SQL rebuilds the full-text index " + name + " from all of its rows.");
    std::ranges::move(note_derived_values(later_, plan_.tables), std::back_inserter(notes));
    for (const auto& [name, upkeep] : upkeeps_) {
      if (upkeep == VirtualTable::Upkeep::triggers &&
          content_of(earlier_.find(name)->object.sql).empty())
        notes.push_back("The SQL gives " + name +
                        " what its triggers compute. Values that the application has written there "
                        "itself do not come back.");
    }
    for (const ReversedTable& table : plan_.tables) {
      if (table.rows.inserted == 0 || plan_.text_tables.contains(table.difference->name)) continue;
      notes.push_back(
          fmt::format("The SQL deletes the rows that were inserted into {}: {}. They may be other "
                      "clients', whose writes can share a commit. With --deleted, it keeps them.",
                      table.difference->name, table.rows.inserted));
      if (table.rows.deleted != 0)
        notes.push_back("If the mistake has changed keys of " + table.difference->name +
                        ", a later edit stays with the key instead of the row, and a row that is "
                        "left exists twice.");
    }
    if (!unchosen_.empty()) {
      notes.push_back(fmt::format("These tables have changed too, and are not reversed: {}.",
                                  fmt::join(unchosen_, ", ")));
    }
    if (comparison_.earlier_image().user_version() != comparison_.later_image().user_version())
      notes.emplace_back("PRAGMA user_version has changed too, and is not reversed.");
    if (plan_.is_empty()) return;
    notes.emplace_back(
        "The SQL reverses all writes between the two points, and keeps later ones as they are, "
        "also those that were computed from the mistaken data.");
  }

  const StateComparison& comparison_;
  ImageSchema& earlier_;
  ImageSchema& later_;
  const RowChoice& choice_;
  UndoPlan plan_;
  Upkeeps upkeeps_;
  std::set<std::string, TableNameOrder> left_tables_;
  std::vector<std::string> unchosen_;
};

}  // namespace

UndoPlan plan_undo(const StateComparison& comparison,
                   const std::set<std::string, TableNameOrder>& chosen, bool skips_conflicts) {
  RowChoice choice{.tables = chosen};
  for (const std::string& name : chosen) {
    const ImageSchema::Table* const table = comparison.earlier_schema().find(name);
    if (table != nullptr && !table->listed.owner.empty()) choice.tables.insert(table->listed.owner);
  }
  return UndoPlanner(comparison, choice, skips_conflicts).plan();
}

}  // namespace quorate::diff
