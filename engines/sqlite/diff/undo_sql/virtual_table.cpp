#include "engines/sqlite/diff/undo_sql/virtual_table.hpp"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/base/statement_text.hpp"

namespace quorate::diff {
namespace {

// The arguments of a module, by their first words.
struct ModuleArguments {
  std::vector<std::string> columns;
  std::set<std::string, TableNameOrder> options;
};

ModuleArguments arguments_of_module(std::string_view definition) {
  ModuleArguments arguments;
  SqlLexer lexer(definition);
  int depth = 0;
  while (const SqlToken token = lexer.next()) {
    depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
    if (depth != 1 || !(token.is("(") || token.is(","))) continue;
    SqlLexer ahead(lexer.rest());
    const std::string word = unquoted(ahead.next().text);
    if (ahead.next().is("=")) {
      arguments.options.insert(word);
    } else {
      arguments.columns.push_back(word);
    }
  }
  return arguments;
}

// FTS3 and FTS4 store the column "title" as "c0title", and FTS5 as "c0". Returns nothing if the
// stored columns are more than the texts, or not the texts as they are.
std::vector<std::string> text_columns_of(std::string_view definition, const RowLayout& stored) {
  const ModuleArguments arguments = arguments_of_module(definition);
  if (stored.columns.empty() || arguments.options.contains("content") ||
      arguments.options.contains("compress"))
    return {};
  const bool is_fts5 = module_of(definition) == "fts5";
  if (is_fts5 && arguments.columns.size() + 1 != stored.columns.size()) return {};
  std::vector<std::string> names{"rowid"};
  for (std::size_t i = 0; i + 1 < stored.columns.size(); ++i) {
    const std::string prefix = "c" + std::to_string(i);
    const std::string& name = stored.columns[i + 1].name;
    if (!name.starts_with(prefix)) return {};
    names.push_back(is_fts5 ? arguments.columns[i] : name.substr(prefix.size()));
  }
  return names;
}

bool reads_a_table(std::string_view sql) {
  SqlLexer lexer(sql);
  SqlToken previous;
  for (SqlToken token = lexer.next(); token; previous = std::exchange(token, lexer.next())) {
    if (token.is("FROM") && !previous.is("DELETE") && !previous.is("DISTINCT")) return true;
  }
  return false;
}

// Other rows may not be reversed yet when it runs.
bool may_run_in_undo(const TriggerText& trigger) {
  return !reads_a_table(trigger.head) &&
         std::ranges::none_of(trigger.steps, reads_a_table, &TriggerText::Step::sql);
}

bool chooses_rows_to_index(const TriggerText& trigger) {
  const auto has_filter = [](const TriggerText::Step& step) {
    return !first_keyword(step.sql, {"WHERE"}).empty() && first_keyword(step.sql, {"FROM"}).empty();
  };
  return trigger.event == TriggerText::Event::insert &&
         (!first_keyword(trigger.head, {"WHEN"}).empty() ||
          std::ranges::any_of(trigger.steps, has_filter));
}

bool has_differing_row(TableDifference table) {
  table.is_only_deleted = false;
  bool is_found = false;
  table.for_each_row([&is_found](auto*, auto*) { return !std::exchange(is_found, true); });
  return is_found;
}

}  // namespace

const ImageSchema::Table* virtual_owner_of(const ImageSchema& schema,
                                           const ImageSchema::Table& table) {
  if (!table.listed.owner.empty()) return schema.find(table.listed.owner);
  const std::string& name = table.listed.name;
  for (std::size_t end = name.find('_'); end != std::string::npos; end = name.find('_', end + 1)) {
    const ImageSchema::Table* const owner = schema.find(name.substr(0, end));
    if (owner == nullptr || owner->object.root != 0 || table.object.root == 0) continue;
    const std::string module = module_of(owner->object.sql);
    if (!module.starts_with("fts") && !module.starts_with("rtree") && module != "geopoly")
      return owner;
  }
  return nullptr;
}

VirtualTable::VirtualTable(const StateComparison& comparison, const ImageSchema::Table& table,
                           const std::vector<ReversedTable>& reversed)
    : comparison_(comparison),
      table_(table),
      is_dropped_(comparison.later_schema().find(table.listed.name) == nullptr) {
  ImageSchema& schema = comparison.earlier_schema();
  has_changed_ = std::ranges::any_of(comparison.tables(), [&](const TableDifference& each) {
    const ImageSchema::Table* const part = schema.find(each.name);
    return part != nullptr && virtual_owner_of(schema, *part) == &table && has_differing_row(each);
  });
  if (const auto* const texts = schema.find(text_table()); texts && !texts->listed.owner.empty())
    text_columns_ = text_columns_of(table.object.sql, schema.layout(text_table()));
  const std::string content = content_of(table.object.sql);
  for (const ReversedTable& each : reversed) {
    if (equal_ignoring_case(each.difference->name, content)) content_ = &each;
    find_feeders(each);
  }
}

void VirtualTable::find_feeders(const ReversedTable& table) {
  // A dropped table has taken its triggers along.
  const bool is_there = table.difference->after.root != 0;
  Feeder feeder{.table = table, .triggers = {}};
  for (const auto& [id, object] :
       (is_there ? comparison_.later_schema() : comparison_.earlier_schema()).objects()) {
    if (id.first != "trigger" || !equal_ignoring_case(object.table, table.difference->name))
      continue;
    TriggerText trigger = parse_trigger(object.sql);
    std::erase_if(trigger.steps, [this](const TriggerText::Step& step) {
      return !equal_ignoring_case(step.table, table_.listed.name);
    });
    if (!trigger.steps.empty()) feeder.triggers.push_back(std::move(trigger));
  }
  if (!feeder.triggers.empty()) feeders_.push_back(std::move(feeder));
}

// If an event lacks its trigger, the application itself has changed the index.
bool VirtualTable::follows_its_triggers(const Feeder& feeder) const {
  using enum TriggerText::Event;
  const auto has = [&feeder](TriggerText::Event event) {
    return std::ranges::count(feeder.triggers, event, &TriggerText::event) != 0;
  };
  const ReversedTable& table = feeder.table;
  const bool moves_rows = table.fires(insert) || table.fires(remove);
  return table.difference->after.root != 0 &&
         (moves_rows ? has_changed_ && has(insert) && has(remove) : !has_changed_ || has(update)) &&
         std::ranges::all_of(feeder.triggers, [&table](const TriggerText& trigger) {
           return !table.fires(trigger.event) || may_run_in_undo(trigger);
         });
}

bool VirtualTable::indexes_changed_column() const {
  if (content_ == nullptr) return false;
  const RowLayout& layout = content_->difference->before.layout;
  const auto may_have_changed = [&](const std::string& name) {
    const std::optional<std::size_t> column = layout.find_column(name);
    return !column || content_->changed_columns.contains(*column);
  };
  return content_->rows.deleted + content_->rows.inserted != 0 ||
         std::ranges::any_of(arguments_of_module(table_.object.sql).columns, may_have_changed);
}

// Then the mistake has also written to it directly. These tables have a row for each of its own.
bool VirtualTable::has_more_changes_than_feeders() const {
  RowCounts fed;
  for (const Feeder& feeder : feeders_) {
    fed.inserted += feeder.table.rows.inserted + feeder.table.rows.changed;
    fed.deleted += feeder.table.rows.deleted + feeder.table.rows.changed;
  }
  return std::ranges::any_of(comparison_.tables(), [&](const TableDifference& each) {
    const std::string& name = table_.listed.name;
    if (each.name != name + "_docsize" && each.name != name + "_rowid" && each.name != text_table())
      return false;
    const RowCounts rows = each.count();
    return rows.inserted > fed.inserted || rows.deleted > fed.deleted;
  });
}

VirtualTable::Upkeep VirtualTable::upkeep() const {
  const auto any_trigger = [this](const auto& holds) {
    return std::ranges::any_of(feeders_, [&holds](const Feeder& each) {
      return std::ranges::any_of(each.triggers, holds);
    });
  };
  const bool feeds_content =
      content_ == nullptr ||
      std::ranges::any_of(feeders_, [this](const Feeder& each) { return &each.table == content_; });
  if (!is_dropped_ && !feeders_.empty() && feeds_content && !has_more_changes_than_feeders() &&
      std::ranges::all_of(feeders_, std::bind_front(&VirtualTable::follows_its_triggers, this)))
    return Upkeep::triggers;
  if (!text_columns_.empty()) return Upkeep::rows;
  if (!has_changed_ && feeders_.empty() && !indexes_changed_column()) return Upkeep::none;
  // A rebuild indexes every row.
  if (!content_of(table_.object.sql).empty() && module_of(table_.object.sql).starts_with("fts") &&
      !any_trigger(chooses_rows_to_index))
    return Upkeep::rebuild;
  if (has_changed_) return Upkeep::impossible;
  const bool has_unsafe_update = any_trigger([](const TriggerText& trigger) {
    return trigger.event == TriggerText::Event::update && !may_run_in_undo(trigger);
  });
  return has_unsafe_update ? Upkeep::none : Upkeep::update_triggers;
}

}  // namespace quorate::diff
