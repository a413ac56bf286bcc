// The part of an undo script that keeps track of conflicts. Each staged row has an id. A row that
// cannot be written is left, and so is every row that needs it, as a child needs its parent.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::diff {

class Conflicts {
 public:
  // Creates these temporary objects:
  //   _reversal_needs (id, needed, via)  `via` numbers the foreign key, if a parent needs its child
  //   _reversal_leave (id, cause)        a view; a row that is inserted into it is left
  //   _reversal_left (id, cause)         without a cause if it needs a row that is left
  //   _reversal_done (id)                the rows that were written
  //   _reversal_edited (id)              rowids of one stage, whose rows have later edits
  //   _reversal_conflicts (cause, detail), _reversal_notes (note)
  static std::string_view definition();
  static std::string_view removal();
  // The condition that a row is neither left nor done.
  static std::string is_open(const std::string& id);

  // Returns the SQL literal for a cause, such as: in "orders", a row has been deleted since
  std::string cause(const std::string& table, std::string_view what);
  // Steps of a trigger that end the transaction if there is a conflict. An error's message cannot
  // be computed, so each cause has its own step.
  std::string refusals() const;
  // A query for the notes and the conflicts.
  static std::string report(bool is_complete);

 private:
  std::vector<std::string> causes_;
};

// Returns SQL that shows a value on one short line, with nothing that a terminal would obey.
std::string shown_value(const std::string& value);

}  // namespace quorate::diff
