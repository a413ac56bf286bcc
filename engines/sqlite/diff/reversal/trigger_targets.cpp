#include "engines/sqlite/diff/reversal/trigger_targets.hpp"

#include "core/util/ascii.hpp"
#include "engines/sqlite/schema/trigger_text.hpp"

namespace quorate::diff {

std::set<std::string, TableNameOrder> targets_of_triggers(
    const ImageSchema& schema, std::vector<const ImageSchema::Object*> triggers) {
  std::set<std::string, TableNameOrder> targets;
  while (!triggers.empty()) {
    const TriggerText trigger = parse_trigger(triggers.back()->sql);
    triggers.pop_back();
    for (const TriggerText::Step& step : trigger.steps) {
      if (step.table.empty() || !targets.insert(step.table).second) continue;
      for (const auto& [id, object] : schema.objects()) {
        if (id.first == "trigger" && equal_ignoring_case(object.table, step.table))
          triggers.push_back(&object);
      }
    }
  }
  return targets;
}

}  // namespace quorate::diff
