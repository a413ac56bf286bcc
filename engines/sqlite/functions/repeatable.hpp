// Lets a statement see the same time and the same random numbers when it is run again.
#pragma once

#include <optional>

#include "protocol/sql/transaction.hpp"

struct sqlite3;

namespace quorate {

// Replaces SQLite's clock for the whole process. Before SQLite opens its first database.
void install_repeatable_clock();
// Replaces random() and randomblob(). Throws SQLite::Exception.
void install_repeatable_functions(sqlite3* database);

// Applies to what this thread runs while the object exists. `repetition` must outlive it.
class RepeatableRun {
 public:
  explicit RepeatableRun(const std::optional<Repetition>& repetition);
  ~RepeatableRun();
  RepeatableRun(const RepeatableRun&) = delete;
  RepeatableRun& operator=(const RepeatableRun&) = delete;
};

}  // namespace quorate
