#include "server/remote/client/database_choice.hpp"

#include <boost/url/parse.hpp>
#include <cstdlib>
#include <ranges>

#include "core/cluster/database_info.hpp"

namespace quorate {

Result<std::string> choose_database(const std::string& option) {
  if (!option.empty()) return option;
  const char* const variable = std::getenv("QUORATE_DATABASE");
  if (variable == nullptr || *variable == '\0') return std::string();
  if (const std::string problem = database_name_problem(variable); !problem.empty())
    return fail(ErrorCode::malformed_request, "QUORATE_DATABASE: " + problem);
  return std::string(variable);
}

std::string used_part_of(std::string_view path) {
  if (!path.contains("/db/")) return {};
  while (path.ends_with('/')) path.remove_suffix(1);
  return std::string(path);
}

std::string paths_in_urls(std::string_view urls) {
  std::string paths;
  for (const auto part : std::views::split(urls, ',')) {
    const auto url = boost::urls::parse_uri(std::string_view(part));
    if (url) paths += used_part_of(url->encoded_path());
  }
  return paths;
}

std::string database_name_problem(const std::string& name) {
  const Result<void> checked = check_database_name(name);
  return checked ? "" : checked.error().message;
}

}  // namespace quorate
