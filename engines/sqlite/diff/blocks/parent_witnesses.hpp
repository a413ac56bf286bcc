// Finds the ancestors that changed rows had in the earlier of two states. An undo compares them
// with the rows that have their keys now: see NetChanges::add().
//
// Everything here may throw SQLite::Exception and ThrownError.
#pragma once

#include <SQLiteCpp/Database.h>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/undo/foreign_key.hpp"
#include "engines/sqlite/undo/table_state.hpp"
#include "engines/sqlite/undo/text_indexes.hpp"

namespace quorate {

class ParentWitnesses {
 public:
  using Visitor = std::function<void(const HistoryTable&, std::string_view row)>;

  // `child` is a table of `before`. `compared` names the tables whose differences are undone. The
  // databases must outlive this object.
  ParentWitnesses(SQLite::Database& before, SQLite::Database& after,
                  const std::shared_ptr<const HistoryTable>& child,
                  const std::vector<ForeignKey>& keys, const TableNames& compared);

  // Passes on the ancestors of this row of the child, each only once. Leaves out those that are
  // among the differences.
  void for_each_new(const RowImage& row, const Visitor& visit);

 private:
  struct Parent {
    std::shared_ptr<const HistoryTable> layout;
    RowStatement of_child;
    // Set if the table is compared.
    std::optional<TableState> later = {};
  };

  struct Child {
    TableState state;
    std::vector<Parent> parents = {};
  };

  bool is_new(const HistoryTable& table, std::string_view row);

  std::string first_;
  // The child's table, and those of its ancestors.
  std::map<std::string, Child> children_;
  SQLite::Database scratch_;
  RawStatement add_seen_;
};

}  // namespace quorate
