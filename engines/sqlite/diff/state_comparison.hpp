// Compares two states of a SQLite database, or each state of a series with the next one.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engines/sqlite/diff/image_schema.hpp"
#include "engines/sqlite/diff/table_difference.hpp"

namespace quorate::diff {

struct RowChoice {
  bool includes(std::string_view table) const { return tables.empty() || tables.contains(table); }

  // A virtual table includes those that hold its data. Empty for all.
  std::set<std::string, TableNameOrder> tables = {};
  bool is_only_deleted = false;
};

struct SchemaChange {
  // "table", "index", "view", "trigger", or "pragma" for the user version.
  std::string kind;
  std::string name;
  // SQL; empty if the object does not exist.
  std::string before;
  std::string after;
};

class StateComparison {
 public:
  // Both must outlive it.
  StateComparison(const RowChoice& choice, const Pulse& pulse) : choice_(choice), pulse_(pulse) {}

  // `before` must have the content that `after` had in the last call. The results below are valid
  // while both stay as they are. After an exception, the object is unusable.
  void compare(PageSource& before, PageSource& after, const SuspectPages& suspects);

  std::vector<SchemaChange> schema_changes() const;
  // The chosen tables whose pages or columns differ. Their rows may still be equal.
  const std::vector<TableDifference>& tables() const { return tables_; }
  ImageSchema& earlier_schema() const { return *earlier_; }
  ImageSchema& later_schema() const { return *later_; }
  const DatabaseImage& earlier_image() const { return *before_; }
  const DatabaseImage& later_image() const { return *after_; }
  const RowChoice& choice() const { return choice_; }
  // Its memory is proportional to this.
  std::size_t known_pages() const { return shared_.size(); }

 private:
  PageNumber chosen_root(const ImageSchema::Table* table) const;
  void match_table(const std::string& name, PageNumber root_before, PageNumber root_after);

  const RowChoice& choice_;
  const Pulse& pulse_;
  SharedPages shared_;
  std::optional<DatabaseImage> before_;
  std::optional<DatabaseImage> after_;
  // The same object, unless the schema has changed.
  std::shared_ptr<ImageSchema> earlier_;
  std::shared_ptr<ImageSchema> later_;
  std::vector<TableDifference> tables_;
};

}  // namespace quorate::diff
