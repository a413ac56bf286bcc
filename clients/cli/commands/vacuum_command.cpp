#include "clients/cli/commands/vacuum_command.hpp"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <cstdlib>
#include <future>
#include <iostream>

#include "clients/cli/terminal/progress.hpp"

namespace quorate {
namespace {

// Longer than the server lets it take.
constexpr std::chrono::hours kPatience{7};
constexpr std::chrono::milliseconds kPause{250};
constexpr std::uint64_t kAll = 100;

struct VacuumFlags : ServerFlags {
  std::string auto_vacuum;
};

std::string size_of_database(ApiClient& server) {
  constexpr double kMegabyte = 1e6;
  const Result<JsonTree> answer = server.send(
      "POST", "/v1/query",
      {{"sql", "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size"}});
  if (!answer) return "an unknown size";
  return fmt::format("{:.1f} MB", answer->at("rows").at(0).at(0).get<double>() / kMegabyte);
}

int run_vacuum(VacuumFlags& flags) {
  ApiClient& server = flags.server;
  // This turns to the leader. Only its process knows how far the vacuum is.
  if (const auto cluster = server.learn_nodes(); !cluster)
    return report_failure(cluster.error().message);
  const std::string before = size_of_database(server);
  ApiClient waiting;
  waiting.continue_from(server);
  waiting.options.time = kPatience;
  JsonTree body = JsonTree::object();
  if (!flags.auto_vacuum.empty()) body["auto_vacuum"] = flags.auto_vacuum;
  auto ended =
      std::async(std::launch::async, [&] { return waiting.send("POST", "/v1/vacuum", body); });
  Progress progress("vacuum", kAll);
  while (ended.wait_for(kPause) != std::future_status::ready) {
    if (const Result<JsonTree> state = server.send("GET", "/v1/vacuum"))
      progress.show(state->value("percent", std::uint64_t{0}), "of " + before);
  }
  progress.clear();
  if (const Result<JsonTree> done = ended.get(); !done) return report_failure(done.error().message);
  std::cout << "Vacuumed from " << before << " to " << size_of_database(server) << ".\n";
  return EXIT_SUCCESS;
}

}  // namespace

void add_vacuum_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<VacuumFlags>();
  CLI::App& command = add_data_command(
      app, "vacuum", "Rebuild the database without its free pages; writes wait, reads continue",
      chosen, [flags] { return run_vacuum(*flags); }, flags);
  command.add_option("--auto-vacuum", flags->auto_vacuum, "Also set PRAGMA auto_vacuum.")
      ->check(CLI::IsMember({"none", "full", "incremental"}))
      ->type_name("MODE");
}

}  // namespace quorate
