// The parts of a trigger's definition, as SQLite has stored it:
// https://sqlite.org/lang_createtrigger.html
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

// It points into the definition.
struct TriggerText {
  enum class Event : std::uint8_t { insert, update, remove };
  struct Step {
    // The table or view that it writes to, as it spells it. Empty for a query.
    std::string table;
    // With its semicolon.
    std::string_view sql;
  };

  Event event = Event::insert;
  bool is_after = false;
  // Ends with BEGIN.
  std::string_view head = {};
  std::vector<Step> steps = {};
};

TriggerText parse_trigger(std::string_view definition);

}  // namespace quorate
