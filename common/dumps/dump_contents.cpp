#include "common/dumps/dump_contents.hpp"

#include <algorithm>
#include <utility>

#include "base/sql/sql_lexer.hpp"
#include "base/util/ascii.hpp"
#include "base/util/quoting.hpp"

namespace quorate {
namespace {

// Returns the names that follow a keyword, in lower case.
std::vector<std::string> names_after(std::string_view keyword, std::string_view definition) {
  std::vector<std::string> names;
  SqlLexer lexer(definition);
  while (const SqlToken token = lexer.next()) {
    if (token.is(keyword)) names.push_back(to_lower(unquoted(lexer.next().text)));
  }
  return names;
}

// The endings of the shadow tables that hold a module's index.
std::vector<std::string> index_endings_of(const std::string& module) {
  if (module == "fts5") return {"_data"};
  if (module == "fts3" || module == "fts4") return {"_segdir", "_stat"};
  if (module == "rtree" || module == "rtree_i32" || module == "geopoly") return {"_node"};
  return {};
}

}  // namespace

bool DumpContents::add(const DumpedStatement& dumped, std::string_view statement) {
  using Kind = DumpedStatement::Kind;
  if (dumped.kind == Kind::insert &&
      (dumped.table == "sqlite_schema" || dumped.table == "sqlite_master")) {
    const std::string definition = inserted_definition_of(statement);
    add_table(dumped_statement_of(definition), definition);
  }
  if (dumped.table.starts_with("sqlite_")) return true;
  switch (dumped.kind) {
    case Kind::table:
    case Kind::virtual_table:
    case Kind::view: add_table(dumped, statement); return true;
    case Kind::index:
    case Kind::unique_index:
    case Kind::trigger: add_attached(dumped); return true;
    case Kind::insert: return add_rows(dumped.table);
    case Kind::drop_table:
      dropped_.insert(dumped.table);
      return dumped.is_conditional && !tables_.contains(dumped.table);
    case Kind::drop_other: return dumped.is_conditional;
    case Kind::removal:
    case Kind::other: break;
  }
  return false;
}

void DumpContents::add_table(const DumpedStatement& dumped, std::string_view definition) {
  if (dumped.table.empty()) return;
  Table table{.parents = names_after("REFERENCES", definition),
              .is_conditional = dumped.is_conditional};
  if (dumped.kind == DumpedStatement::Kind::virtual_table) {
    const std::vector<std::string> modules = names_after("USING", definition);
    if (!modules.empty()) table.module = modules.front();
  }
  tables_.emplace(dumped.table, std::move(table));
  has_children_first_ |= needed_.contains(dumped.table);
}

void DumpContents::add_attached(const DumpedStatement& dumped) {
  const auto table = tables_.find(dumped.table);
  const bool is_early = table == tables_.end();
  if (is_early) awaited_.insert(dumped.table);
  if (!is_early && dumped.kind == DumpedStatement::Kind::trigger) table->second.has_trigger = true;
  if (dumped.kind == DumpedStatement::Kind::unique_index && (is_early || has_rows_))
    keyed_late_.insert(dumped.table);
}

bool DumpContents::add_rows(const std::string& name) {
  const auto found = tables_.find(name);
  if (found == tables_.end() || found->second.has_trigger) return false;
  Table& table = found->second;
  // Tools repeat a virtual table's rows before those of its index. Later ones are somebody's own.
  for (const std::string& ending : index_endings_of(table.module)) {
    const auto shadow = tables_.find(name + ending);
    if (shadow != tables_.end() && shadow->second.has_rows) return false;
  }
  if (!std::exchange(table.has_rows, true))
    needed_.insert(table.parents.begin(), table.parents.end());
  has_rows_ = true;
  has_children_first_ |= needed_.contains(name);
  return true;
}

bool DumpContents::replaces_all_dropped() const {
  return std::ranges::all_of(dropped_,
                             [this](const std::string& name) { return tables_.contains(name); });
}

// An empty shadow table with IF NOT EXISTS is only a listing of the schema, which runs as it is.
bool DumpContents::is_derived(const std::string& name, const std::string& module) const {
  return module == "fts5vocab" || module == "fts4aux" ||
         std::ranges::any_of(index_endings_of(module), [&](const std::string& ending) {
           const auto shadow = tables_.find(name + ending);
           return shadow != tables_.end() &&
                  (shadow->second.has_rows || !shadow->second.is_conditional);
         });
}

void DumpContents::complete(DumpPlan& plan) const {
  plan.has_children_first = has_children_first_;
  for (const auto& [name, table] : tables_) {
    if (awaited_.contains(name)) plan.late_tables.insert(name);
    if (is_derived(name, table.module)) plan.derived_tables.insert(name);
    for (const std::string& parent : table.parents)
      plan.has_children_first |= dropped_.contains(parent) || keyed_late_.contains(parent);
  }
}

}  // namespace quorate
