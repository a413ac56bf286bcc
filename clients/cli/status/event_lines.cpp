#include "clients/cli/status/event_lines.hpp"

#include <algorithm>

#include "clients/cli/terminal/text_table.hpp"

namespace quorate {

std::string event_lines(const JsonTree& events) {
  constexpr std::size_t kMostShown = 5;
  std::string lines = events.empty() ? "" : "Latest events:\n";
  for (std::size_t at = std::min(events.size(), kMostShown); at-- > 0;) {
    const JsonTree& event = events[at];
    lines +=
        "  " + on_one_line(json_text(event, "time") + "  " + json_text(event, "message")) +
        (json_field(event, "is_pending") == true ? " (notify-url has not got this yet)\n" : "\n");
  }
  return lines;
}

}  // namespace quorate
