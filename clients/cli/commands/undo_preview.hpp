// Shows the responses of the routes for undo to a person.
#pragma once

#include <ostream>
#include <string>

#include "base/json/json_tree.hpp"

namespace quorate {

// Returns an array of tables with their counts as in "orders: 2 inserted, 1 deleted; items: ...".
std::string counts_text(const JsonTree& tables);

// Prints the transaction, and the first rows that the undo changes.
void print_undo_changes(const JsonTree& report, std::ostream& out);
// Takes a report or a problem. Prints nothing if it has no conflicts.
void print_undo_conflicts(const JsonTree& report, std::ostream& out);

}  // namespace quorate
