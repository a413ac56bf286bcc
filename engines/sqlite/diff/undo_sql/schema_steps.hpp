// The parts of an undo script that change and check the schema.
#pragma once

#include <string>
#include <vector>

#include "engines/sqlite/diff/undo_sql/undo_plan.hpp"

namespace quorate::diff {

class SchemaSteps {
 public:
  // The plan must outlive it.
  explicit SchemaSteps(const UndoPlan& plan)
      : plan_(plan), encoding_(plan.comparison.later_image().encoding()) {}

  // Statements. The check below each is steps of a trigger, and finds out whether they succeeded.
  std::string create_early() const;
  std::string check_before() const;
  std::string replace_triggers() const;
  std::string check_interim() const;
  std::string create_late() const;
  std::string check_after() const;
  // Steps of a trigger.
  std::string raise_counters() const;

 private:
  std::string check_created(const std::vector<Definition>& objects) const;
  std::string has_other_trigger(const std::string& table,
                                const std::vector<Definition>& known) const;

  const UndoPlan& plan_;
  const StoredEncoding encoding_;
};

}  // namespace quorate::diff
