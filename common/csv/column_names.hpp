// Finds the column that the header of a file means.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace quorate {

class ColumnNames {
 public:
  explicit ColumnNames(const std::vector<std::string>& names);

  // Returns the index of the column with this name. If there is none, that of the only one whose
  // name differs just in case, spaces, hyphens and underscores.
  std::optional<std::size_t> find(std::string_view header) const;

 private:
  // By ever looser forms of the name. nullopt: several columns have that form.
  std::unordered_map<std::string, std::optional<std::size_t>> exact_;
  std::unordered_map<std::string, std::optional<std::size_t>> caseless_;
  std::unordered_map<std::string, std::optional<std::size_t>> loose_;
};

// Appends its position to each name that occurs twice in any case, as the sqlite3 shell does: a, b
// and a become a_1, b and a_3. Leading zeros keep these apart from the other names.
std::vector<std::string> number_repeated_names(const std::vector<std::string>& names);

}  // namespace quorate
