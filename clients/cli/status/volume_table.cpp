#include "clients/cli/status/volume_table.hpp"

#include <algorithm>
#include <cstdint>

#include "clients/cli/terminal/rounded_size.hpp"
#include "clients/cli/terminal/terminal.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/database_list.hpp"

namespace quorate {
namespace {

// For a user who is no admin of the cluster.
Result<JsonTree> list_granted_volumes(ApiClient& server) {
  const Result<std::vector<ListedDatabase>> databases = list_databases(server);
  if (!databases) return fail(databases);
  JsonTree all = JsonTree::array();
  for (const ListedDatabase& each : *databases) {
    if (!each.is_volume) continue;
    const Result<JsonTree> one = server.send("GET", "/db/" + url_encoded(each.name) + "/v1/volume");
    if (one) {
      all.push_back(*one);
    } else if (one.error().code != ErrorCode::not_permitted) {
      all.push_back({{"name", each.name}, {"id", each.id}, {"error", one.error().message}});
    }
  }
  return all;
}

std::string volume_host_text(const JsonTree& host) {
  const std::string lag = "lag " + std::to_string(host.value("lag_ms", std::int64_t{0})) + " ms";
  return on_one_line(host.value("host", "")) + " (" +
         (host.value("is_silent", false) ? "silent" : lag) + ")";
}

std::vector<TextCell> volume_cells(const JsonTree& listed) {
  const TextCell name{.text = on_one_line(listed.value("name", "")) +
                              (listed.value("is_importing", false) ? " (importing)" : "")};
  if (listed.contains("error"))
    return {name, {.text = on_one_line(listed.value("error", ""))}, {}, {}, {}, {}};
  const JsonTree owner = listed.value("owner", JsonTree());
  const JsonTree limit = listed.value("max_bytes", JsonTree());
  std::string standbys;
  for (const JsonTree& host : listed.value("standbys", JsonTree::array()))
    standbys += (standbys.empty() ? "" : ", ") + volume_host_text(host);
  return {
      name,
      {.text = owner.is_null() ? "none" : volume_host_text(owner)},
      {.text = standbys.empty() ? "none" : standbys},
      {.text = std::to_string(listed.value("files", std::uint64_t{0})), .is_number = true},
      {.text = rounded_size(listed.value("bytes", std::uint64_t{0})), .is_number = true},
      {.text = limit.is_null() ? "" : rounded_size(limit.get<std::uint64_t>()), .is_number = true}};
}

JsonTree volume_verdict_in(const JsonTree& listed) {
  if (listed.contains("error"))
    return {{"ok", false}, {"reason", "unreadable"}, {"detail", listed["error"]}};
  return listed.value("health", JsonTree::object());
}

std::string application_text(const JsonTree& owner) {
  if (!owner.is_object() || owner.value("is_silent", false)) return "";
  return on_one_line(owner.value("application", JsonTree::object()).value("state", ""));
}

std::string project_table(const JsonTree& volumes) {
  TextTable table{.columns = {"project", "directory", "state", "services"}};
  for (const JsonTree& volume : volumes) {
    const JsonTree& owner = json_field(volume, "owner");
    if (json_field(owner, "is_silent") != false) continue;
    for (const JsonTree& project : json_field(owner, "projects")) {
      const std::string state = json_text(project, "state");
      const std::string path = json_text(project, "path");
      std::string services;
      for (const JsonTree& each : json_field(project, "services")) {
        services += (services.empty() ? "" : ", ") + json_text(each, "name");
        if (json_text(each, "state") != state) services += " (" + json_text(each, "state") + ")";
      }
      table.rows.push_back(
          {{.text = on_one_line(json_text(project, "name"))},
           {.text = on_one_line(json_text(owner, "directory") + (path == "." ? "" : "/" + path))},
           {.text = on_one_line(state)},
           {.text = on_one_line(services)}});
      if (const std::string sync = json_text(project, "sync"); !sync.empty()) {
        table.rows.back().push_back(
            {.text = sync == "response"
                         ? "packets"
                         : "calls: " + on_one_line(json_text(project, "sync_reason"))});
        if (table.columns.back() == "services") table.columns.emplace_back("what waits");
      }
    }
  }
  for (auto& row : table.rows) row.resize(table.columns.size());
  return table.rows.empty() ? "" : draw(table, terminal_width());
}

}  // namespace

Result<JsonTree> list_volumes(ApiClient& server) {
  const auto get = [&server](const std::string& path) { return server.send("GET", path); };
  const Result<JsonTree> all = read_all_pages(get, "/v1/volumes", "volumes");
  return !all && all.error().code == ErrorCode::not_permitted ? list_granted_volumes(server) : all;
}

bool are_volumes_serving(const JsonTree& volumes) {
  return std::ranges::all_of(
      volumes, [](const JsonTree& each) { return volume_verdict_in(each).value("ok", false); });
}

std::string volume_remarks(const JsonTree& volumes) {
  std::string lines;
  for (const JsonTree& each : volumes) {
    const std::string subject = "Volume " + each.value("name", "");
    if (const JsonTree verdict = volume_verdict_in(each); !verdict.value("ok", false)) {
      lines += on_one_line(subject + " is down (" + verdict.value("reason", "") + "). " +
                           verdict.value("detail", "")) +
               "\n";
    }
    for (const std::string& warning : each.value("warnings", std::vector<std::string>()))
      lines.append(on_one_line(subject)).append(": ").append(on_one_line(warning)).append("\n");
  }
  return lines;
}

std::string volume_table(const JsonTree& volumes) {
  TextTable table{
      .columns = {"volume", "owner", "standbys", "files", "size", "limit", "application"}};
  for (const JsonTree& each : volumes) {
    table.rows.push_back(volume_cells(each));
    table.rows.back().push_back({.text = application_text(each.value("owner", JsonTree()))});
  }
  return draw(table, terminal_width()) + project_table(volumes) + volume_remarks(volumes);
}

}  // namespace quorate
