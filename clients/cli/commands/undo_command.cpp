#include "clients/cli/commands/undo_command.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>

#include "base/util/error_reason.hpp"
#include "clients/cli/commands/database_requests.hpp"
#include "clients/cli/commands/undo_preview.hpp"
#include "clients/cli/commands/undo_target.hpp"
#include "clients/cli/terminal/text_table.hpp"

namespace quorate {
namespace {

// Longer than the server lets it take.
constexpr std::chrono::hours kUndoPatience{13};

struct UndoFlags : ServerFlags {
  std::string target;
  bool is_dry_run = false;
  bool skips_conflicts = false;
  bool trusts_keys = false;
};

Result<JsonTree> send_undo(UndoFlags& flags) {
  flags.server.options.time = kUndoPatience;
  return flags.server.send_once("/v1/undo", {{"transaction_id", flags.target},
                                             {"dry_run", flags.is_dry_run},
                                             {"skip_conflicts", flags.skips_conflicts},
                                             {"trust_keys", flags.trusts_keys}});
}

void print_undo_outcome(const JsonTree& report, const UndoFlags& flags) {
  for (const JsonTree& table : report.at("unrecorded_tables")) {
    std::cout << "The changes to " << on_one_line(table.get<std::string>())
              << " stay: it has no history.\n";
  }
  for (const JsonTree& table : report.at("stale_tables")) {
    std::cout << "Check " << on_one_line(table.get<std::string>())
              << ": triggers write to it, and an undo fires none. It may be out of date.\n";
  }
  for (const JsonTree& table : report.at("unverified_tables")) {
    std::cout
        << "Check the references between " << on_one_line(table.get<std::string>())
        << " and the restored rows: it is not known whether a key has passed to another row.\n";
  }
  if (const JsonTree& conflicts = report.at("conflicts_total"); conflicts != 0) {
    std::cout << "Rows in conflict: " << conflicts << ". "
              << (flags.skips_conflicts ? "They stay as they are.\n"
                                        : "To undo the others, add --skip-conflicts.\n");
  }
  const std::string counts = counts_text(report.at("tables"));
  if (counts.empty()) {
    std::cout << "There is nothing to undo.\n";
  } else if (flags.is_dry_run) {
    std::cout << "This was a dry run; nothing was changed. The undo would do this: " << counts
              << ".\n";
  } else {
    std::cout << "Undone as transaction " << on_one_line(report.value("transaction_id", ""))
              << ", index " << report.at("index") << ": " << counts << ".\n";
  }
}

int run_undo_command(UndoFlags& flags) {
  const Result<JsonTree> report = send_undo(flags);
  if (!report) {
    const JsonTree& problem = flags.server.last_problem();
    const bool is_missing = problem.contains("code") &&
                            report.error().code == ErrorCode::not_found &&
                            report.error().reason == ErrorReason::none;
    if (is_missing) {
      return report_failure(
          explain_missing_transaction(flags.server, flags.target, report.error().message));
    }
    print_undo_conflicts(problem, std::cout);
    const bool has_conflicts = problem.contains("conflicts") && problem["conflicts_total"] != 0;
    // Only the command's own messages have several lines. A server's may quote a name that has.
    const auto escaped = problem.contains("code") ? on_one_line : on_lines;
    if (!has_conflicts) return report_failure(escaped(report.error().message));
    return report_failure("Rows in conflict: " + to_text(problem["conflicts_total"]) +
                          ". Nothing was changed. To undo the others, add --skip-conflicts.");
  }
  if (!report->contains("changes_total"))
    return report_failure(flags.server.url() + " is no Quorate server.");
  print_undo_changes(*report, std::cout);
  print_undo_conflicts(*report, std::cout);
  print_undo_outcome(*report, flags);
  return EXIT_SUCCESS;
}

}  // namespace

void add_undo_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<UndoFlags>();
  CLI::App& command = add_data_command(
      app, "undo", "Reverse one transaction, and keep all that has happened since", chosen,
      [flags] { return run_undo_command(*flags); }, flags);
  command.add_option("transaction", flags->target, "Its id, as `quorate history list` shows it.")
      ->type_name("ID")
      ->check(emptiness_problem)
      ->required();
  command.add_flag("--dry-run", flags->is_dry_run, "Show the rows and conflicts; change nothing.");
  command.add_flag("--skip-conflicts", flags->skips_conflicts,
                   "Leave the rows that are in conflict as they are, and restore the others.");
  command.add_flag("--trust-keys", flags->trusts_keys,
                   "If it is uncertain which row a reference meant, use the row that has the key.");
}

}  // namespace quorate
