#include "server/shell/cluster_table.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <iostream>
#include <thread>

#include "server/client/client_command.hpp"
#include "server/shell/terminal.hpp"
#include "server/shell/text_table.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kInterval{1};

struct Flags : ServerFlags {
  bool watches = false;
  bool is_json = false;
};

std::string free_disk(const JsonTree& node) {
  const std::uint64_t bytes = node.value("disk_free_bytes", std::uint64_t{0});
  if (bytes == 0) return "";
  constexpr std::uint64_t kGiB = 1024UL * 1024 * 1024;
  return bytes < kGiB ? std::to_string(bytes / 1024 / 1024) + " MiB"
                      : std::to_string(bytes / kGiB) + " GiB";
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

// The table has the reason why a backup fails, as the leader's detail.
std::string backup_lines(const JsonTree& backup) {
  std::string state = backup.value("state", "");
  std::ranges::replace(state, '_', ' ');
  std::string out = "Backup: " + on_one_line(state);
  if (backup.contains("complete_at")) {
    out += "; has everything up to " + on_one_line(backup.value("complete_at", "")) + ", index " +
           std::to_string(backup.value("index", std::uint64_t{0}));
  }
  const JsonTree check = backup.value("restore_check", JsonTree::object());
  out += "\nRestore check: ";
  if (check.contains("detail"))
    return out + "failed. " + on_one_line(check.value("detail", "")) + "\n";
  if (!check.contains("passed_at")) return out + "none yet\n";
  return out + "passed at " + on_one_line(check.value("passed_at", "")) + ", index " +
         std::to_string(check.value("index", std::uint64_t{0})) + "\n";
}

bool has_sound_backup(const JsonTree& cluster) {
  const JsonTree backup = cluster.value("backup", JsonTree::object());
  const std::string state = backup.value("state", "");
  return state != "failing" && state != "late" &&
         backup.value("restore_check", JsonTree::object()).value("state", "") != "failed";
}

bool is_healthy(const JsonTree& cluster) {
  return cluster["leader"].is_string() && has_sound_backup(cluster) &&
         std::ranges::all_of(cluster["nodes"], [](const JsonTree& node) {
           return node.value("state", "") == "running" &&
                  !node.value("detail", "").contains("Writes are refused: ");
         });
}

int show_status(Flags& flags) {
  do {
    const Result<JsonTree> cluster = flags.server.learn_nodes();
    if (flags.watches) std::cout << "\033[H\033[J";
    if (!cluster && !flags.watches) return report_failure(cluster.error().message);
    if (!cluster)
      std::cout << on_one_line(cluster.error().message) << std::endl;
    else if (flags.is_json)
      std::cout << cluster->dump(2) << std::endl;
    else
      std::cout << draw_cluster(*cluster, terminal_width()) << std::flush;
    if (!flags.watches) return is_healthy(*cluster) ? EXIT_SUCCESS : EXIT_FAILURE;
    std::this_thread::sleep_for(kInterval);
  } while (true);
}

}  // namespace

std::string draw_cluster(const JsonTree& cluster, std::size_t width) {
  const bool has_leader = cluster["leader"].is_string();
  std::string out = on_one_line("cluster " + cluster.value("cluster_id", "") + ", " +
                                cluster.value("mode", "") + ", ");
  out += has_leader ? "led by " + cluster["leader"].get<std::string>() : "without a leader";
  out += ", index " + std::to_string(cluster.value("commit_index", std::uint64_t{0})) + "\n";
  if (!has_leader) out += "That is all that this server knows. Ask the others, too, with --url.\n";
  TextTable table{.columns = {"node", "role", "state", "version", "behind", "free disk",
                              "heard from", "address", "detail"}};
  for (const JsonTree& node : cluster["nodes"]) {
    const auto text = [&node](const char* name) {
      return TextCell{.text = on_one_line(node.value(name, ""))};
    };
    table.rows.push_back(
        {text("id"),
         text("role"),
         text("state"),
         text("version"),
         {.text = std::to_string(node.value("lag", std::uint64_t{0})), .is_number = true},
         {.text = free_disk(node), .is_number = true},
         {.text = heard_from(node)},
         text(node.contains("url") ? "url" : "peer"),
         text("detail")});
  }
  remove_empty_columns(table);
  out += draw(table, width);
  return cluster.contains("backup") ? out + backup_lines(cluster["backup"]) : out;
}

void add_status_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<Flags>();
  CLI::App& command = add_client_command(
      app, "status", "Show the nodes of a cluster, and whether they are healthy", chosen,
      [flags] { return show_status(*flags); }, flags);
  command.add_flag("--watch", flags->watches, "Show it again every second.");
  command.add_flag("--json", flags->is_json, "Print what GET /v1/cluster returns.");
}

}  // namespace quorate
