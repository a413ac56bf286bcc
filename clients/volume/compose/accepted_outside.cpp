#include "clients/volume/compose/accepted_outside.hpp"

#include <algorithm>
#include <sstream>

#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

Result<std::set<std::string>> read_accepted_outside(const ProjectDirectory& directory,
                                                    const std::set<std::string>& given) {
  const Result<std::string> text = directory.at(kTopPath).read_file(kAcceptedOutsideName);
  if (!text) return fail(text);
  std::set<std::string> accepted = given;
  std::istringstream lines(*text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) accepted.insert(line);
  }
  return accepted;
}

Result<void> keep_accepted_outside(const ProjectDirectory& directory,
                                   const std::set<std::string>& given) {
  if (given.empty()) return {};
  Result<std::set<std::string>> kept = read_accepted_outside(directory, {});
  if (!kept) return fail(kept);
  if (std::ranges::includes(*kept, given)) return {};
  kept->insert(given.begin(), given.end());
  std::string text;
  for (const std::string& each : *kept) text += each + '\n';
  return directory.at(kTopPath).replace_file(kAcceptedOutsideName, text);
}

}  // namespace quorate::volume
