// What must be known about a whole script before its first statement runs: whether it is a dump,
// and what in it cannot run in the order or form in which it is written.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "base/util/error.hpp"

namespace quorate {

// The default is that of an ordinary script. Names are in lower case.
struct DumpPlan {
  // Adds the way out to an error about foreign keys, if there is one.
  void explain(Error& error) const {
    if (!may_keep_orphans || !error.constraint || error.constraint->kind != "foreign_key") return;
    if (!error.message.ends_with('.')) error.message += '.';
    error.message +=
        " If this is a dump of a database with such rows, put \"PRAGMA foreign_keys=OFF;\" before "
        "it.";
  }

  bool is_dump = false;
  // The statements that begin within this many bytes are a dump's. Others may follow a dump of the
  // sqlite3 shell.
  std::uint64_t dump_bytes = 0;
  // Whether those statements create a table or view.
  bool has_tables = false;
  // It is a dump that is cut off.
  bool lacks_commit = false;
  // It says that its foreign keys are not to be checked, and it drops no table.
  bool keeps_orphans = false;
  // It would do so with that PRAGMA.
  bool may_keep_orphans = false;
  // Rows come before what they refer to, so foreign keys can be checked only at the end.
  bool has_children_first = false;
  // Tables and views that are created after a trigger or index on them.
  std::set<std::string> late_tables = {};
  // Virtual tables whose content is in other tables of the dump. Their own rows only repeat it.
  std::set<std::string> derived_tables = {};
};

}  // namespace quorate
