#include "server/app/database_address.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/util/ascii.hpp"
#include "core/cluster/database_info.hpp"
#include "server/api/router.hpp"
#include "server/http/problem.hpp"
#include "server/http/request_target.hpp"

namespace quorate {
namespace {

constexpr std::string_view kDatabasePrefix = "/db/";
constexpr std::string_view kNamespaceHeader = "x-namespace";
// libSQL's tools send this namespace unless they are given another.
constexpr std::string_view kDefaultNamespace = "default";

// Host names ignore case, so they can name only databases in lower case.
std::optional<std::string> name_in_host(std::string_view host, std::string_view domain) {
  host = host.substr(0, host.rfind(':'));
  if (host.ends_with('.')) host.remove_suffix(1);
  if (host.size() <= domain.size()) return std::nullopt;
  const std::size_t dot = host.size() - domain.size() - 1;
  if (host[dot] != '.' || !equal_ignoring_case(host.substr(dot + 1), domain)) return std::nullopt;
  return to_lower(host.substr(0, dot));
}

// Collects the names that a request gives.
class GivenName {
 public:
  Result<void> add(std::string_view place, std::string name) {
    if (auto valid = check_database_name(name); !valid) return valid;
    if (!name_.empty() && name != name_) {
      return fail(ErrorCode::malformed_request,
                  "The " + std::string(place_) + " names the database " + name_ + ", but the " +
                      std::string(place) + " names " + name + ". Name only one.");
    }
    place_ = place;
    name_ = std::move(name);
    return {};
  }
  // Empty if none was given.
  const std::string& name() const { return name_; }

 private:
  std::string_view place_;
  std::string name_;
};

}  // namespace

void take_database_prefix(HttpRequest& request) {
  std::string& path = request.path;
  if (!path.starts_with(kDatabasePrefix)) return;
  const std::size_t end = std::min(path.find('/', kDatabasePrefix.size()), path.size());
  request.path_prefix.assign(path, 0, end);
  path.erase(0, end);
  if (path.empty()) path = "/";
}

Result<void> read_database_name(HttpRequest& request, std::string_view domain) {
  const std::size_t namespaces = request.headers.count(kNamespaceHeader);
  if (request.path_prefix.empty() && namespaces == 0 && domain.empty()) return {};
  if (namespaces > 1)
    return fail(ErrorCode::malformed_request, "There is more than one header x-namespace.");
  GivenName given;
  Result<void> added;
  if (const std::string_view prefix = request.path_prefix; !prefix.empty())
    added = given.add("path", percent_decoded(prefix.substr(kDatabasePrefix.size())));
  const std::string_view in_header = request.headers.find(kNamespaceHeader);
  if (added && namespaces != 0 && in_header != kDefaultNamespace)
    added = given.add("header x-namespace", std::string(in_header));
  if (added && !domain.empty()) {
    if (auto name = name_in_host(request.headers.find("Host"), domain))
      added = given.add("host", std::move(*name));
  }
  if (!added) return added;
  if (!given.name().empty())
    settle_database_name(request, given.name());
  else if (in_header == kDefaultNamespace)
    request.database_name = kDefaultNamespace;
  return {};
}

bool may_mean_main(const HttpRequest& request) {
  return !request.database_name.empty() && request.path_prefix.empty();
}

void settle_database_name(HttpRequest& request, std::string_view name) {
  if (name == kMainName) return request.database_name.clear();
  request.path_prefix.assign(kDatabasePrefix).append(name);
  request.database_name = name;
}

std::optional<HttpResponse> explain_database_prefix(const HttpRequest& request) {
  if (request.path_prefix.empty()) return std::nullopt;
  const auto not_found = [&request](std::string detail) {
    return problem_response(Error{.code = ErrorCode::not_found, .message = std::move(detail)},
                            request.context.id);
  };
  if (request.path == kConsolePath)
    return not_found("The console of a database is at /console?db=NAME.");
  if (request.path.starts_with(kDatabasePrefix)) {
    return not_found("The path " + request.path_prefix + request.path +
                     " names two databases. To choose one with an option, give the client a URL "
                     "without " +
                     request.path_prefix + ".");
  }
  // Resolving "v2/pipeline" against ".../db/shop" gives ".../db/v2/pipeline" (RFC 3986 §5.2).
  const std::string meant = request.path_prefix.substr(kDatabasePrefix.size() - 1) + request.path;
  const Route* const route = find_route(api_routes(), request.method, meant).route;
  if (route == nullptr || !is_of_data(*route)) return std::nullopt;
  const std::string detail =
      "The path /db" + meant +
      " names no database. A client drops the last segment of a URL that has no final slash, so "
      "end the URL with one: /db/NAME/";
  HttpResponse response = not_found(detail);
  if (route->body != RouteBody::libsql) return response;
  explain_to_libsql(response);
  // With any other type, the client for JavaScript shows only the status.
  response.content_type = "application/json";
  return response;
}

}  // namespace quorate
