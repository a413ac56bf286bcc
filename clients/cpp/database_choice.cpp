#include "clients/cpp/database_choice.hpp"

#include <boost/url/parse.hpp>
#include <cstdlib>
#include <ranges>

#include "clients/cpp/variable_text.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {

Result<std::string> choose_database(const std::string& option) {
  if (!option.empty()) return option;
  const char* const variable = std::getenv("QUORATE_DATABASE");
  std::string name = variable == nullptr ? "" : variable_text(variable);
  if (name.empty()) return name;
  if (const std::string problem = database_name_problem(name); !problem.empty())
    return fail(ErrorCode::malformed_request, "QUORATE_DATABASE: " + problem);
  return name;
}

std::string used_part_of(std::string_view path) {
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

Result<void> take_database_from_urls(ClientOptions& options) {
  std::string urls;
  for (const auto part : std::views::split(options.url, ',')) {
    const std::string url = used_part_of(std::string_view(part));
    const std::string path = paths_in_urls(url);
    const bool names_one = path.starts_with("/db/") && url.ends_with(path);
    urls.append(urls.empty() ? "" : ",").append(url, 0, url.size() - (names_one ? path.size() : 0));
    if (!names_one) continue;
    const std::string name = path.substr(4);
    if (auto valid = check_database_name(name); !valid) return valid;
    if (!options.database.empty() && options.database != name) {
      return fail(ErrorCode::malformed_request,
                  url + " names another database than " + options.database + ".");
    }
    options.database = name;
  }
  options.url = std::move(urls);
  return {};
}

// A server refuses a request that names two databases with 400, before it looks at the login.
Result<bool> leads_to_further_database(const ClusterClient& cluster) {
  constexpr std::chrono::seconds kChoiceTime{15};
  NodeRequest probe{.method = "GET",
                    .path = "/db/main/v2",
                    .resending = Resending::safe,
                    .time = kChoiceTime,
                    .needs_given_url = true};
  NodeReply reply = cluster.try_once(probe);
  const Result<FetchedResponse>& response = reply.response;
  // A proxy has added a prefix of its own.
  if (response && response->status == 404) {
    probe.path = "/v2";
    probe.headers.emplace_back("x-namespace: main");
    reply = cluster.try_once(probe);
  }
  if (response && response->status / 100 != 5) return response->status == 400;
  const std::string why = response
                              ? "It responded with status " + std::to_string(response->status) + "."
                              : response.error().message;
  return fail(ErrorCode::io_error, "Cannot tell which database " + reply.url + " serves. " + why +
                                       " Retry, or name it with --database.");
}

std::string database_name_problem(const std::string& name) {
  const Result<void> checked = check_database_name(name);
  return checked ? "" : checked.error().message;
}

}  // namespace quorate
