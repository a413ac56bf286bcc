// Reads what a cluster says about its databases. Calls block.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "clients/cpp/api_client.hpp"

namespace quorate {

struct ListedDatabase {
  std::string name;
  std::string id;
  std::uint64_t bytes = 0;
  std::optional<std::uint64_t> max_bytes = {};
  // RFC 3339. Empty for `main`.
  std::string created_at = {};
  bool is_volume = false;
  // Only if the request has asked for it.
  std::optional<std::uint64_t> disk_bytes = {};
};

// Returns the path at which a database is created, described and deleted.
std::string path_of_database(const std::string& name);

// Reads a response that describes one database. Errors: that of `response`; io_error, if it is
// something else.
Result<ListedDatabase> described_database(const Result<JsonTree>& response);

// Returns all that the user may see, by name. Errors: those of ApiClient::send().
Result<std::vector<ListedDatabase>> list_databases(ApiClient& server);
// The same, with a function that returns the JSON at a path.
using GetJson = std::function<Result<JsonTree>(const std::string&)>;
Result<std::vector<ListedDatabase>> list_databases(const GetJson& get);
// Returns the entries of the field `list` in all pages of a listing.
Result<JsonTree> read_all_pages(const GetJson& get, const std::string& path, const char* list);

}  // namespace quorate
