#include "clients/cpp/database_list.hpp"

#include <utility>

#include "protocol/databases/database_names.hpp"

namespace quorate {

std::string path_of_database(const std::string& name) {
  return "/v1/databases/" + url_encoded(name);
}

Result<ListedDatabase> described_database(const Result<JsonTree>& response) {
  if (!response) return fail(response);
  const JsonTree& json = *response;
  if (!check_database_name(json_text(json, "name")))
    return fail(ErrorCode::io_error, "The response does not describe a database.");
  return ListedDatabase{.name = json_text(json, "name"),
                        .id = json_text(json, "id"),
                        .bytes = json_count(json, "bytes").value_or(0),
                        .max_bytes = json_count(json, "max_bytes"),
                        .created_at = json_text(json, "created_at"),
                        .is_volume = json_field(json, "is_volume") == true,
                        .disk_bytes = json_count(json, "disk_bytes")};
}

Result<std::vector<ListedDatabase>> list_databases(ApiClient& server) {
  return list_databases([&server](const std::string& path) { return server.send("GET", path); });
}

Result<std::vector<ListedDatabase>> list_databases(const GetJson& get) {
  const Result<JsonTree> listed = read_all_pages(
      get, "/v1/databases?limit=" + std::to_string(kMaxDatabasesInPage), "databases");
  if (!listed) return fail(listed);
  std::vector<ListedDatabase> all;
  for (const JsonTree& each : *listed) {
    Result<ListedDatabase> database = described_database(each);
    if (!database) return fail(database);
    all.push_back(std::move(*database));
  }
  return all;
}

Result<JsonTree> read_all_pages(const GetJson& get, const std::string& path, const char* list) {
  JsonTree all = JsonTree::array();
  const std::string next_path = path + (path.contains('?') ? "&after=" : "?after=");
  for (std::string after;;) {
    const Result<JsonTree> page = get(after.empty() ? path : next_path + url_encoded(after));
    if (!page) return page;
    if (!page->contains(list))
      return fail(ErrorCode::io_error, std::string("The response is not a list of ") + list + ".");
    for (const JsonTree& each : page->at(list)) all.push_back(each);
    if (!json_field(*page, "next").is_string()) return all;
    // A proxy that drops the query would make this endless.
    if (json_text(*page, "next") <= after)
      return fail(ErrorCode::io_error, "The server has sent the same page twice.");
    after = json_text(*page, "next");
  }
}

}  // namespace quorate
