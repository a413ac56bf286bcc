// The CREATE statement of a table, an index, a view or a trigger, as a script repeats it.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/diff/database_image.hpp"

namespace quorate::diff {

class Definition {
 public:
  // The kind is such as "index". The SQL is what the schema stores.
  Definition(std::string kind, std::string name, std::string sql);

  // Returns one that is created by other SQL of the same meaning. It exists in either form.
  Definition respelled(std::string sql) const;

  const std::string& kind() const { return kind_; }
  const std::string& name() const { return name_; }
  // Such as: the index "by_day"
  std::string title() const;

  // A file may store any text as a definition. This is false unless it is one statement, with
  // nothing that a terminal or the sqlite3 shell would obey.
  bool is_printable() const { return !creation_.empty(); }
  // Both require is_printable(). Each is a statement that does nothing if it has been done.
  const std::string& creation() const { return creation_; }
  std::string removal() const;
  // The SQL condition that the database has it, as it was stored or as creation() leaves it.
  std::string exists(StoredEncoding encoding) const;

 private:
  void add_spelling(const std::string& spelling);

  std::string kind_;
  std::string name_;
  std::string creation_;
  std::vector<std::string> spellings_;
};

}  // namespace quorate::diff
