#include "engines/sqlite/diff/reversal/trigger_targets.hpp"

#include "core/sql/sql_lexer.hpp"
#include "core/util/ascii.hpp"
#include "core/util/quoting.hpp"

namespace quorate::diff {
namespace {

// In a trigger's body, a target has no schema. The trigger's own event and an upsert's UPDATE are
// followed by keywords that are no names.
std::vector<std::string> targets_in_trigger(std::string_view sql) {
  std::vector<std::string> targets;
  SqlLexer lexer(sql);
  while (const SqlToken token = lexer.next()) {
    if (!token.is("INTO") && !token.is("UPDATE") && !token.is("DELETE")) continue;
    SqlToken name = lexer.next();
    if (name.is("OR")) lexer.next();
    if (name.is("OR") || name.is("FROM")) name = lexer.next();
    if (!name.is("OF") && !name.is("ON") && !name.is("SET")) targets.push_back(unquoted(name.text));
  }
  return targets;
}

}  // namespace

std::set<std::string, TableNameOrder> targets_of_triggers(
    const ImageSchema& schema, std::vector<const ImageSchema::Object*> triggers) {
  std::set<std::string, TableNameOrder> targets;
  while (!triggers.empty()) {
    const std::vector<std::string> names = targets_in_trigger(triggers.back()->sql);
    triggers.pop_back();
    for (const std::string& name : names) {
      if (!targets.insert(name).second) continue;
      for (const auto& [id, object] : schema.objects()) {
        if (id.first == "trigger" && equal_ignoring_case(object.table, name))
          triggers.push_back(&object);
      }
    }
  }
  return targets;
}

}  // namespace quorate::diff
