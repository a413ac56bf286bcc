#include "server/remote/client/database_choice.hpp"

#include <cstdlib>
#include <optional>
#include <ranges>
#include <string_view>

#include "core/cluster/database_info.hpp"

namespace quorate {
namespace {

// Returns what follows /db/ in the path of the URL, or nullopt if the path has no such segment.
std::optional<std::string> database_in_url(std::string_view url) {
  constexpr std::string_view kAfterScheme = "://";
  constexpr std::string_view kPrefix = "/db/";
  if (const std::size_t at = url.find(kAfterScheme); at != std::string_view::npos)
    url.remove_prefix(at + kAfterScheme.size());
  const std::size_t at = url.find(kPrefix);
  if (at == std::string_view::npos) return std::nullopt;
  url.remove_prefix(at + kPrefix.size());
  if (url.ends_with('/')) url.remove_suffix(1);
  return std::string(url);
}

// A command that fails over must not end up in another database.
Result<std::string> database_in_urls(const std::string& urls) {
  std::optional<std::string> common;
  for (const auto part : std::views::split(urls, ',')) {
    const std::string_view url(part);
    const std::optional<std::string> name = database_in_url(url);
    if (const std::string problem = name ? database_name_problem(*name) : ""; !problem.empty())
      return fail(ErrorCode::malformed_request, std::string(url) + ": " + problem);
    if (common && *common != name.value_or("")) {
      return fail(ErrorCode::malformed_request,
                  "The URLs name different databases. End all of them in the same /db/NAME, or "
                  "use --database.");
    }
    common = name.value_or("");
  }
  return common.value_or("");
}

std::string variable_or_empty(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::unexpected<Error> two_databases(const std::string& url_source, const std::string& in_url,
                                     const std::string& source, const std::string& name) {
  return fail(ErrorCode::malformed_request, url_source + " names the database " + in_url +
                                                ", but " + source + " names " + name +
                                                ". Give only one of them.");
}

}  // namespace

Result<DatabaseChoice> choose_database(const std::string& option, const std::string& urls) {
  const Result<std::string> in_url = database_in_urls(urls);
  if (!in_url) return fail(in_url);
  if (!in_url->empty() && urls != variable_or_empty("QUORATE_URL")) {
    if (!option.empty() && option != *in_url)
      return two_databases("--url", *in_url, "--database", option);
    return DatabaseChoice{.name = *in_url, .is_explicit = true};
  }
  if (!option.empty()) return DatabaseChoice{.name = option, .is_explicit = true};
  const std::string variable = variable_or_empty("QUORATE_DATABASE");
  if (variable.empty()) return DatabaseChoice{.name = *in_url};
  if (const std::string problem = database_name_problem(variable); !problem.empty())
    return fail(ErrorCode::malformed_request, "QUORATE_DATABASE: " + problem);
  if (!in_url->empty() && variable != *in_url)
    return two_databases("QUORATE_URL", *in_url, "QUORATE_DATABASE", variable);
  return DatabaseChoice{.name = variable};
}

std::string database_name_problem(const std::string& name) {
  const Result<void> checked = check_database_name(name);
  return checked ? "" : checked.error().message;
}

}  // namespace quorate
