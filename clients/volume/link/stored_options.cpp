#include "clients/volume/link/stored_options.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>

namespace quorate::volume {

StoredOptions StoredOptions::of_volume(const JsonTree& volume) {
  const JsonTree& json = json_field(volume, "options");
  const auto words = [&json](const char* name) {
    std::vector<std::string> all;
    for (const JsonTree& each : json_field(json, name)) {
      if (each.is_string()) all.push_back(each.get<std::string>());
    }
    return all;
  };
  StoredOptions stored{.arguments = words("arguments"),
                       .essentials = words("essentials"),
                       .working_directory = json_text(json, "working_directory")};
  std::ranges::sort(stored.essentials);
  return stored;
}

JsonTree StoredOptions::to_json() const {
  return {{"arguments", arguments},
          {"essentials", essentials},
          {"working_directory", working_directory}};
}

std::string StoredOptions::difference_from(const std::vector<std::string>& own,
                                           const std::string& volume) const {
  if (arguments.empty() || own == essentials) return {};
  std::vector<std::string> extra;
  std::vector<std::string> missing;
  std::ranges::set_difference(own, essentials, std::back_inserter(extra));
  std::ranges::set_difference(essentials, own, std::back_inserter(missing));
  std::vector<std::string> parts;
  if (!extra.empty()) parts.push_back(fmt::format("has {}", fmt::join(extra, ", ")));
  if (!missing.empty()) parts.push_back(fmt::format("lacks {}", fmt::join(missing, ", ")));
  return fmt::format(
      "Unlike the volume's options, this host {}. Run `sudo quorate run {} --service` on it.",
      fmt::join(parts, ", and "), volume);
}

}  // namespace quorate::volume
