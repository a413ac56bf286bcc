// What a batch adds to the history of rows, as its log entry carries it beside the pages.
#pragma once

#include <string>
#include <string_view>

#include "base/data/bytes.hpp"

namespace quorate::pages {

enum class HistoryItem : char {
  // See HistoryBlockReader.
  block = 'B',
  // The HistorySettings that were asked for.
  settings = 'H',
  // A key with its length, then the value.
  note = 'N',
  // A key.
  removed_note = 'X',
  // The name of a table that was dropped or renamed.
  gone = 'G',
  // Nothing. It makes a batch go into the log, so that its clock lets history expire.
  tick = 'T',
};

inline void append_item(std::string& items, HistoryItem kind, std::string_view bytes) {
  Encoder head;
  head.put(static_cast<char>(kind));
  head.put(static_cast<std::uint32_t>(bytes.size()));
  items.append(head.take()).append(bytes);
}

}  // namespace quorate::pages
