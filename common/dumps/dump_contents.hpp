// Follows the statements within a dump's transaction: its tables, and in which order they are
// created, filled and referred to. Names are in lower case.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/dumps/dump_plan.hpp"
#include "common/dumps/dumped_statement.hpp"

namespace quorate {

class DumpContents {
 public:
  // Returns false if a dump has no such statement here: it only creates tables and other objects,
  // drops those that they replace, and fills its own tables while they have no triggers.
  bool add(const DumpedStatement& dumped, std::string_view statement);

  bool has_tables() const { return !tables_.empty(); }
  bool drops_tables() const { return !dropped_.empty(); }
  // Whether it creates every table that it drops.
  bool replaces_all_dropped() const;
  // Sets what follows from the order and the tables.
  void complete(DumpPlan& plan) const;

 private:
  struct Table {
    std::vector<std::string> parents = {};
    // Empty unless it is a virtual table.
    std::string module = {};
    bool is_conditional = false;
    bool has_rows = false;
    bool has_trigger = false;
  };

  void add_table(const DumpedStatement& dumped, std::string_view definition);
  void add_attached(const DumpedStatement& dumped);
  bool add_rows(const std::string& name);
  bool is_derived(const std::string& name, const std::string& module) const;

  // Also views.
  std::map<std::string, Table> tables_;
  std::set<std::string> dropped_;
  // The parents of the tables that have rows so far.
  std::set<std::string> needed_;
  // Those that got a trigger or index while they did not exist.
  std::set<std::string> awaited_;
  // Those with a unique index that the rows cannot rely on yet.
  std::set<std::string> keyed_late_;
  bool has_rows_ = false;
  bool has_children_first_ = false;
};

}  // namespace quorate
