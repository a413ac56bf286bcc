#include "engines/sqlite/diff/undo_sql/table_triggers.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "base/sql/sql_lexer.hpp"
#include "base/util/quoting.hpp"
#include "engines/sqlite/diff/undo_sql/quoted_strings.hpp"

namespace quorate::diff {
namespace {

constexpr auto kWordsOfClock =
    std::to_array<std::string_view>({"CURRENT_DATE", "CURRENT_TIME", "CURRENT_TIMESTAMP", "date",
                                     "datetime", "julianday", "strftime", "time", "unixepoch"});
constexpr auto kWordsOfCast =
    std::to_array<std::string_view>({"AS", "CAST", "INT", "INTEGER", "REAL", "round", "TEXT"});

// Reads the value of an assignment, and the token that ends it.
bool reads_only_the_clock(SqlLexer& lexer, SqlToken& token) {
  const auto is_token = [&token](std::string_view word) { return token.is(word); };
  bool has_clock = false;
  bool has_name = false;
  for (int depth = 0; (token = lexer.next());) {
    if (depth == 0 && (token.is(",") || token.is("WHERE") || token.is("FROM") || token.is(";")))
      break;
    depth += token.is("(") ? 1 : token.is(")") ? -1 : 0;
    // Without a call, "date" and "time" are columns.
    const bool is_clock = std::ranges::any_of(kWordsOfClock, is_token) &&
                          (token.text.contains('_') || SqlLexer(lexer.rest()).next().is("("));
    const bool is_name =
        token.kind == SqlToken::Kind::word || token.kind == SqlToken::Kind::quoted_name;
    has_clock = has_clock || is_clock;
    has_name = has_name || (is_name && !is_clock && std::ranges::none_of(kWordsOfCast, is_token));
  }
  return has_clock && !has_name;
}

void find_stamps(std::string_view step, const RowLayout& layout, std::set<std::size_t>& stamps) {
  SqlLexer lexer(step);
  SqlToken token = lexer.next();
  if (!token.is("UPDATE")) return;
  while (token && !token.is("SET")) token = lexer.next();
  while (token.is("SET") || token.is(",")) {
    const std::optional<std::size_t> column = layout.find_column(unquoted(lexer.next().text));
    if (!column || !lexer.next().is("=")) return;
    if (reads_only_the_clock(lexer, token)) stamps.insert(*column);
  }
}

bool has_replace_into(std::string_view sql) {
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    if (token.is("REPLACE") && SqlLexer(lexer.rest()).next().is("INTO")) return true;
  }
  return false;
}

// Returns the trigger with only the steps that keep a virtual table, or an empty text.
std::string interim_form(const std::string& sql, const TriggerText& trigger, const Upkeeps& upkeeps,
                         const ImageSchema& schema) {
  std::string steps;
  for (const TriggerText::Step& step : trigger.steps) {
    const auto found = upkeeps.find(step.table);
    if (found == upkeeps.end()) continue;
    if (found->second != VirtualTable::Upkeep::triggers &&
        (found->second != VirtualTable::Upkeep::update_triggers ||
         trigger.event != TriggerText::Event::update))
      continue;
    steps += requote_trigger_step(step.sql, schema.find(found->first)->object.sql);
  }
  if (steps.empty()) return "";
  std::size_t end = trigger.head.size();
  for (const TriggerText::Step& step : trigger.steps) end += step.sql.size();
  return requote_trigger_head(trigger.head) + steps + sql.substr(end);
}

}  // namespace

TableTriggers plan_triggers(const StateComparison& comparison, const ReversedTable& table,
                            const Upkeeps& upkeeps) {
  TableTriggers triggers{.table = table.difference->name};
  const auto is_own = [&triggers](const ImageSchema::NamedObject* each) {
    return each->first.first == "trigger" &&
           equal_ignoring_case(each->second.table, triggers.table);
  };
  const ImageSchema& later = comparison.later_schema();
  std::vector<const ImageSchema::NamedObject*> all;
  for (const auto* const each : comparison.earlier_schema().in_stored_order()) {
    const auto now = later.objects().find(each->first);
    const auto* const own = now == later.objects().end() ? each : &*now;
    if (is_own(own)) all.push_back(own);
  }
  for (const auto* const each : later.in_stored_order()) {
    if (is_own(each) && !comparison.earlier_schema().objects().contains(each->first))
      all.push_back(each);
  }
  for (const auto* const each : all) {
    const auto& [id, object] = *each;
    const TriggerText trigger = parse_trigger(object.sql);
    triggers.final.emplace_back(id.first, id.second, object.sql);
    const bool is_present = later.objects().contains(id);
    if (is_present) triggers.present.push_back(triggers.final.back());
    // A foreign key may update the rows that are about to be deleted.
    const bool fires = table.fires(trigger.event) || (trigger.event == TriggerText::Event::update &&
                                                      table.fires(TriggerText::Event::remove));
    const std::string interim =
        is_present ? interim_form(object.sql, trigger, upkeeps, comparison.earlier_schema()) : "";
    if (fires && !interim.empty()) {
      triggers.interim.emplace_back(id.first, id.second, interim);
      if (!trigger.is_after || has_replace_into(interim))
        triggers.cannot_ignore.insert(trigger.event);
    }
    triggers.is_replaced |= !is_present || (fires && interim != object.sql);
    for (const TriggerText::Step& step : trigger.steps) {
      if (equal_ignoring_case(step.table, triggers.table))
        find_stamps(step.sql, table.difference->before.layout, triggers.stamps);
    }
  }
  if (!triggers.is_replaced) triggers.interim = triggers.present;
  return triggers;
}

}  // namespace quorate::diff
