#include <doctest/doctest.h>

#include <set>
#include <sstream>
#include <string>

#include "server/api/pages/openapi_text.hpp"
#include "server/api/router.hpp"

namespace quorate {
namespace {

// Returns the documented operations, each with the permission that it needs, such as "POST
// /v1/query user". Reads them from the lines "  /path:", "    method:" and "      x-permission:"
// under "paths:".
std::set<std::string> documented_operations() {
  std::istringstream lines{std::string(kOpenApiText)};
  std::set<std::string> operations;
  std::string path;
  std::string operation;
  bool in_paths = false;
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty() && line[0] != ' ') in_paths = line == "paths:";
    constexpr std::string_view kPermission = "      x-permission: ";
    if (in_paths && line.starts_with(kPermission))
      operations.insert(operation + " " + line.substr(kPermission.size()));
    if (!in_paths || !line.ends_with(':')) continue;
    line.pop_back();
    if (line.starts_with("  /")) path = line.substr(2);
    if (!line.starts_with("    ") || line[4] == ' ') continue;
    std::string method = line.substr(4);
    for (char& c : method) c = static_cast<char>(std::toupper(c));
    if (parse_method(method) != HttpMethod::other) operation = method + " " + path;
  }
  return operations;
}

std::string_view to_string(Permission permission) {
  switch (permission) {
    case Permission::none: return "none";
    case Permission::status: return "status";
    case Permission::login: return "login";
    case Permission::user: return "user";
    case Permission::all_tables: return "all_tables";
    case Permission::database_admin: return "database_admin";
    case Permission::admin: return "admin";
  }
  return "";
}

}  // namespace

TEST_CASE("openapi.yaml has exactly the routes of the server, and says who may use them") {
  std::set<std::string> routed;
  for (const Route& route : api_routes()) {
    std::string operation(to_string(route.method));
    operation.append(" ").append(route.path).append(" ").append(to_string(route.needs));
    routed.insert(std::move(operation));
  }
  CHECK(routed == documented_operations());
}

}  // namespace quorate
