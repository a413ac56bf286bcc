#include "clients/cpp/database_list.hpp"

#include <utility>

#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

std::unexpected<Error> no_description() {
  return fail(ErrorCode::io_error, "The response does not describe a database.");
}

}  // namespace

std::string path_of_database(const std::string& name) {
  return "/v1/databases/" + url_encoded(name);
}

Result<ListedDatabase> described_database(const Result<JsonTree>& response) {
  if (!response) return fail(response);
  if (!response->is_object()) return no_description();
  const auto text = [&response](const char* field) {
    const JsonTree value = response->value(field, JsonTree());
    return value.is_string() ? value.get<std::string>() : "";
  };
  const auto number = [&response](const char* field) -> std::optional<std::uint64_t> {
    const JsonTree value = response->value(field, JsonTree());
    if (!value.is_number_unsigned()) return std::nullopt;
    return value.get<std::uint64_t>();
  };
  if (!check_database_name(text("name"))) return no_description();
  return ListedDatabase{.name = text("name"),
                        .id = text("id"),
                        .bytes = number("bytes").value_or(0),
                        .max_bytes = number("max_bytes"),
                        .created_at = text("created_at"),
                        .is_volume = response->value("is_volume", JsonTree()) == true,
                        .disk_bytes = number("disk_bytes")};
}

Result<std::vector<ListedDatabase>> list_databases(ApiClient& server) {
  return list_databases([&server](const std::string& path) { return server.send("GET", path); });
}

Result<std::vector<ListedDatabase>> list_databases(
    const std::function<Result<JsonTree>(const std::string&)>& get) {
  std::vector<ListedDatabase> all;
  std::string after;
  while (true) {
    const Result<JsonTree> page = get("/v1/databases?limit=" + std::to_string(kMaxDatabasesInPage) +
                                      (after.empty() ? "" : "&after=" + url_encoded(after)));
    if (!page) return fail(page);
    if (!page->contains("databases")) return no_description();
    for (const JsonTree& each : page->at("databases")) {
      Result<ListedDatabase> database = described_database(each);
      if (!database) return fail(database);
      all.push_back(std::move(*database));
    }
    const JsonTree next = page->value("next", JsonTree());
    if (!next.is_string()) return all;
    // A proxy that drops the query would make this endless.
    if (next.get<std::string>() <= after)
      return fail(ErrorCode::io_error, "The server has sent the same page twice.");
    after = next.get<std::string>();
  }
}

}  // namespace quorate
