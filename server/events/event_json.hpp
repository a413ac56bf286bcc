// An event as the API lists it, and as notify-url gets it.
#pragma once

#include "base/json/json_tree.hpp"
#include "server/backup/format/backup_catalog.hpp"
#include "server/events/event_journal.hpp"

namespace quorate {

inline JsonTree to_json(const ClusterEvent& event) {
  return {{"id", event.id},
          {"time", time_text(event.at_ms)},
          {"kind", event.kind},
          {"subject", event.subject},
          {"message", event.message}};
}

}  // namespace quorate
