// The options with which a volume's hosts run, as the cluster stores them. Plain values.
#pragma once

#include <string>
#include <vector>

#include "base/json/json_tree.hpp"

namespace quorate::volume {

struct StoredOptions {
  // From what GET /v1/volume returns. The arguments are empty if none are stored.
  static StoredOptions of_volume(const JsonTree& volume);
  JsonTree to_json() const;
  bool operator==(const StoredOptions&) const = default;

  // Returns a sentence if a host with these essentials differs, or else an empty text.
  std::string difference_from(const std::vector<std::string>& own, const std::string& volume) const;

  // What follows `quorate run`.
  std::vector<std::string> arguments = {};
  // Those in which all hosts must agree, as people would write them. They are sorted.
  std::vector<std::string> essentials = {};
  // Empty if it does not matter.
  std::string working_directory = {};
};

}  // namespace quorate::volume
