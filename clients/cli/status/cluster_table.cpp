#include "clients/cli/status/cluster_table.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <thread>

#include "base/process/escaped_output.hpp"
#include "base/util/waiting.hpp"
#include "clients/cli/status/event_lines.hpp"
#include "clients/cli/status/mount_table.hpp"
#include "clients/cli/status/volume_table.hpp"
#include "clients/cli/terminal/terminal.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/duration_option.hpp"
#include "protocol/reports/status_verdict.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kInterval{1};
constexpr std::chrono::milliseconds kWaitPause{200};
// Short enough that the client goes on to the next URL if a node hangs.
constexpr std::chrono::seconds kStatusTime{10};

struct Flags : ServerFlags {
  bool watches = false;
  bool is_json = false;
  unsigned wait_s = 0;
};

std::string free_disk(const JsonTree& node) {
  const std::uint64_t bytes = node.value("disk_free_bytes", std::uint64_t{0});
  if (bytes == 0) return "";
  constexpr std::uint64_t kGiB = 1024UL * 1024 * 1024;
  return bytes < kGiB ? std::to_string(bytes / 1024 / 1024) + " MiB"
                      : std::to_string(bytes / kGiB) + " GiB";
}

// The server counts the whole log for a node that it has no word from.
std::string behind(const JsonTree& node) {
  const std::string state = node.value("state", "");
  const bool is_unheard = (state == "unreachable" || state == "unknown" || state == "starting") &&
                          node.value("applied_index", std::uint64_t{0}) == 0 &&
                          node.value("match_index", std::uint64_t{0}) == 0;
  return is_unheard ? "" : std::to_string(node.value("lag", std::uint64_t{0}));
}

std::string heard_from(const JsonTree& node) {
  if (!node.contains("last_contact_ms")) return "";
  const auto ms = node["last_contact_ms"].get<std::int64_t>();
  return ms < 1'000 ? "now" : std::to_string(ms / 1'000) + " s ago";
}

void remove_empty_columns(TextTable& table) {
  for (std::size_t i = table.columns.size(); i-- > 0;) {
    const auto is_empty = [i](const auto& row) { return row[i].text.empty(); };
    if (!std::ranges::all_of(table.rows, is_empty)) continue;
    table.columns.erase(table.columns.begin() + static_cast<std::ptrdiff_t>(i));
    for (auto& row : table.rows) row.erase(row.begin() + static_cast<std::ptrdiff_t>(i));
  }
}

std::string unrestorable_line(const JsonTree& databases) {
  const auto names = databases.value("unrestorable", std::vector<std::string>());
  if (names.empty()) return "";
  std::string out;
  for (const std::string& name : names) out += (out.empty() ? "" : ", ") + on_one_line(name);
  const std::size_t count = databases.value("unrestorable_count", names.size());
  if (count > names.size()) out += ", and " + std::to_string(count - names.size()) + " more";
  return "\nNot restorable: " + out + ". All other databases restore up to index " +
         std::to_string(databases.value("index", std::uint64_t{0})) + ".";
}

std::string backup_lines(const JsonTree& cluster) {
  const JsonTree& backup = cluster["backup"];
  // The API's list of states is closed, and calls these `failing`.
  const bool is_paused =
      cluster.value("settings", JsonTree::object()).value("backups_paused", false);
  std::string state = is_paused ? "paused" : backup.value("state", "");
  std::ranges::replace(state, '_', ' ');
  std::string out = "Backup: " + on_one_line(state);
  if (backup.contains("complete_at")) {
    out += "; has everything up to " + on_one_line(backup.value("complete_at", "")) + ", index " +
           std::to_string(backup.value("index", std::uint64_t{0}));
  }
  if (backup.contains("detail")) out += ". " + on_one_line(backup.value("detail", ""));
  out += unrestorable_line(backup.value("databases", JsonTree::object()));
  const JsonTree check = backup.value("restore_check", JsonTree::object());
  out += "\nRestore check: ";
  if (check.contains("detail"))
    return out + "failed. " + on_one_line(check.value("detail", "")) + "\n";
  if (!check.contains("passed_at")) return out + "none yet\n";
  return out + "passed at " + on_one_line(check.value("passed_at", "")) + ", index " +
         std::to_string(check.value("index", std::uint64_t{0})) + "\n";
}

JsonTree verdict_of(const JsonTree& cluster, const char* check) {
  return cluster.value("health", JsonTree::object()).value(check, JsonTree::object());
}

std::string verdict_text(const JsonTree& verdict) {
  if (verdict.value("ok", false)) return "yes";
  return on_one_line("no (" + verdict.value("reason", "") + "). " + verdict.value("detail", ""));
}

std::string health_lines(const JsonTree& cluster) {
  return "This server can read: " + verdict_text(verdict_of(cluster, "can_read")) +
         "\nThe cluster can commit: " + verdict_text(verdict_of(cluster, "can_commit")) +
         "\nThis server is safe to stop: " + verdict_text(verdict_of(cluster, "safe_to_stop")) +
         "\n";
}

JsonTree setting_remarks(const JsonTree& cluster, const char* kind) {
  return cluster.value("settings", JsonTree::object()).value(kind, JsonTree::array());
}

std::string setting_lines(const JsonTree& cluster) {
  std::string lines;
  for (const JsonTree& each : setting_remarks(cluster, "differences"))
    lines += on_one_line(each.value("detail", "")) + "\n";
  for (const JsonTree& each : setting_remarks(cluster, "problems")) {
    // The backup's line has these.
    if (!each.value("name", "").starts_with("backup-"))
      lines += on_one_line(each.value("detail", "")) + "\n";
  }
  return lines;
}

std::string safe_to_stop_cell(const JsonTree& node) {
  if (!node.contains("safe_to_stop")) return "";
  return node["safe_to_stop"].value("ok", false) ? "yes" : "no";
}

// A status has the health of the node that sends it, and the user has asked about the given ones.
Result<JsonTree> ask_given_node_first(ApiClient& server) {
  if (const auto nodes = server.nodes();
      nodes && !(*nodes)->members().is_given((*nodes)->current()))
    (*nodes)->prefer((*nodes)->members().given().front());
  return server.learn_nodes();
}

// Whether another node has responded for a given one. The leader may not have missed that one yet.
bool lacks_given_node(ApiClient& server) {
  const MemberBook& members = (*server.nodes())->members();
  return !members.is_given(server.url()) &&
         std::ranges::any_of(members.given(), [&members](const std::string& url) {
           return members.is_advertised(url);
         });
}

// Returns the last status, or why there was none.
Result<JsonTree> wait_for_all_nodes(Flags& flags) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(flags.wait_s);
  Result<JsonTree> cluster;
  poll_until(deadline, kWaitPause, [&] {
    cluster = ask_given_node_first(flags.server);
    return cluster ? serves_with_all_nodes(*cluster) && !lacks_given_node(flags.server)
                   : cluster.error().code == ErrorCode::not_permitted;
  });
  return cluster;
}

// Adds `volumes` and `events`, if the server shows them to this user. Returns why the volumes
// cannot be listed.
Result<void> add_volumes_and_events(ApiClient& server, JsonTree& status) {
  Result<JsonTree> volumes = list_volumes(server);
  if (volumes) status["volumes"] = std::move(*volumes);
  if (const Result<JsonTree> events = server.send("GET", "/v1/events"))
    status["events"] = json_field(*events, "events");
  if (volumes || volumes.error().code == ErrorCode::not_supported ||
      volumes.error().code == ErrorCode::not_permitted)
    return {};
  return fail(volumes.error().code, "Cannot list the volumes. " + volumes.error().message);
}

// Returns whether it passes.
bool show_one_status(Flags& flags, JsonTree status) {
  const bool is_whole = serves_with_all_nodes(status) && !lacks_given_node(flags.server);
  const bool judges = flags.wait_s == 0;
  if (!flags.is_json) std::cout << draw_cluster(status, terminal_width()) << std::flush;
  // Only a leader knows the rest.
  const bool has_leader = passes_check(status, "can_commit");
  if (has_leader && !flags.is_json)
    std::cout << draw_mounts(flags.server, terminal_width()) << std::flush;
  const Result<void> listed =
      has_leader ? add_volumes_and_events(flags.server, status) : Result<void>();
  if (!listed && judges) report_failure(listed.error().message);
  const JsonTree& volumes = json_field(status, "volumes");
  const bool do_volumes_pass = !judges || (listed && are_volumes_serving(volumes));
  if (flags.is_json) {
    std::cout << status.dump(2) << std::endl;
    if (!do_volumes_pass) std::cerr << volume_remarks(volumes);
  } else {
    std::cout << (volumes.empty() ? "" : volume_table(volumes))
              << event_lines(json_field(status, "events")) << std::flush;
  }
  return is_whole && do_volumes_pass && (!judges || has_sound_setup(status));
}

int show_status(Flags& flags) {
  flags.server.options.time = kStatusTime;
  do {
    const Result<JsonTree> cluster = wait_for_all_nodes(flags);
    if (flags.watches) write_unescaped(std::cout, "\033[H\033[J");
    if (!cluster && !flags.watches) return report_failure(cluster.error().message);
    if (!cluster) std::cout << on_one_line(cluster.error().message) << std::endl;
    const bool passes = cluster && show_one_status(flags, *cluster);
    if (!flags.watches) return passes ? EXIT_SUCCESS : EXIT_FAILURE;
    std::this_thread::sleep_for(kInterval);
  } while (true);
}

}  // namespace

std::string draw_nodes(const JsonTree& cluster, std::size_t width) {
  TextTable table{.columns = {"node", "role", "state", "version", "behind", "free disk",
                              "heard from", "safe to stop", "address", "detail"}};
  for (const JsonTree& node : cluster["nodes"]) {
    const auto text = [&node](const char* name) {
      return TextCell{.text = on_one_line(node.value(name, ""))};
    };
    table.rows.push_back({text("id"),
                          text("role"),
                          text("state"),
                          text("version"),
                          {.text = behind(node), .is_number = true},
                          {.text = free_disk(node), .is_number = true},
                          {.text = heard_from(node)},
                          {.text = safe_to_stop_cell(node)},
                          text(node.contains("url") ? "url" : "peer"),
                          text("detail")});
  }
  remove_empty_columns(table);
  return draw(table, width);
}

std::string draw_cluster(const JsonTree& cluster, std::size_t width) {
  const bool has_leader = cluster["leader"].is_string();
  std::string out = on_one_line("cluster " + cluster.value("cluster_id", "") + ", " +
                                cluster.value("mode", "") + ", ");
  out += has_leader ? "led by " + cluster["leader"].get<std::string>() : "without a leader";
  out += ", index " + std::to_string(cluster.value("commit_index", std::uint64_t{0})) + "\n";
  if (!has_leader) out += "That is all that this server knows. Ask the others, too, with --url.\n";
  out += draw_nodes(cluster, width) + health_lines(cluster) + setting_lines(cluster);
  return cluster.contains("backup") ? out + backup_lines(cluster) : out;
}

void add_status_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<Flags>();
  CLI::App& command = add_client_command(
      app, "status", "Show the nodes of a cluster, and whether they are healthy", chosen,
      [flags] { return show_status(*flags); }, flags);
  auto* watch = command.add_flag("--watch", flags->watches, "Refresh every second.");
  command
      .add_option("--wait", flags->wait_s,
                  "Wait up to this long, such as 90 or 2m, until every node runs and the cluster "
                  "can commit. "
                  "Links, the backup and applications do not count then.")
      ->type_name("SECONDS")
      ->transform(duration_in(DurationUnit::seconds))
      ->check(CLI::Validator(CLI::PositiveNumber).description(""))
      ->excludes(watch);
  command.add_flag("--json", flags->is_json,
                   "Print what GET /v1/cluster returns, with the volumes and the events.");
}

}  // namespace quorate
