#include "server/cli/undo_command.hpp"

#include <CLI/CLI.hpp>
#include <cstdlib>
#include <iostream>

#include "clients/cli/commands/undo_preview.hpp"
#include "clients/cli/commands/undo_target.hpp"
#include "clients/cli/terminal/text_table.hpp"
#include "core/util/error_reason.hpp"
#include "server/cli/backup_difference.hpp"

namespace quorate {
namespace {

// Longer than the server lets it take.
constexpr std::chrono::hours kUndoPatience{13};

struct UndoFlags : ServerFlags {
  std::string target;
  bool is_dry_run = false;
  bool skips_conflicts = false;
  bool trusts_keys = false;
  BackupPlace backup;
  std::vector<std::string> tables;
  std::string directory = temporary_directory();
};

Result<JsonTree> undo_from_history(UndoFlags& flags) {
  flags.server.options.time = kUndoPatience;
  JsonTree body{{"transaction_id", flags.target},
                {"dry_run", flags.is_dry_run},
                {"skip_conflicts", flags.skips_conflicts}};
  // Servers of release 0.3 refuse the field.
  if (flags.trusts_keys) body["trust_keys"] = true;
  return flags.server.send_once("/v1/undo", body);
}

Result<JsonTree> undo_from_backup(UndoFlags& flags) {
  // Restoring takes long, so find out first whether the server will accept the result.
  if (auto tried = flags.server.send_file("/v1/undo/rows?dry_run=true", "/dev/null"); !tried)
    return tried;
  const auto scratch = ScratchDirectory::create(flags.directory);
  if (!scratch) return fail(scratch);
  flags.backup.to = flags.target;
  flags.backup.database = flags.server.options.database;
  // A URL does not tell the name of its database, and the rows of one must not go to another.
  const Result<std::string> choice = flags.server.choice_in_url();
  if (!choice) return fail(choice);
  if (!choice->empty()) {
    return fail(ErrorCode::malformed_request,
                "This URL may lead to a database other than main. With --from, name the database "
                "with --database, and give a URL without a path.");
  }
  const Result<BackupDifference> difference =
      write_backup_difference(flags.backup, flags.tables, **scratch);
  if (!difference) return fail(difference);
  flags.server.options.time = kUndoPatience;
  Result<JsonTree> report =
      flags.server.send_file("/v1/undo/rows?dry_run=" + JsonTree(flags.is_dry_run).dump() +
                                 "&skip_conflicts=" + JsonTree(flags.skips_conflicts).dump() +
                                 (flags.trusts_keys ? "&trust_keys=true" : ""),
                             difference->file);
  if (report) (*report)["unrecorded_tables"] = difference->left_out;
  return report;
}

void print_undo_outcome(const JsonTree& report, const UndoFlags& flags) {
  for (const JsonTree& table : report.at("unrecorded_tables")) {
    std::cout << "The changes to " << on_one_line(table.get<std::string>()) << " stay: it "
              << (flags.backup.from.empty() ? "has no history" : "is a virtual table") << ".\n";
  }
  for (const JsonTree& table : report.value("stale_tables", JsonTree::array())) {
    std::cout << "Check " << on_one_line(table.get<std::string>())
              << ": triggers write to it, and an undo fires none. It may be out of date.\n";
  }
  for (const JsonTree& table : report.value("unverified_tables", JsonTree::array())) {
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
  const Result<JsonTree> report =
      flags.backup.from.empty() ? undo_from_history(flags) : undo_from_backup(flags);
  if (!report) {
    const JsonTree& problem = flags.server.last_problem();
    const bool is_missing = flags.backup.from.empty() && problem.contains("code") &&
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

std::string check_not_empty(const std::string& text) {
  return text.empty() ? "It is empty." : "";
}

void add_undo_backup_options(CLI::App& command, UndoFlags& flags) {
  CLI::Option* const from =
      command
          .add_option("--from", flags.backup.from,
                      "Read the rows from the backup in this directory or s3://BUCKET/PREFIX, for "
                      "tables without a history. Only for admins.")
          ->type_name("DIR|URL")
          ->check(check_not_empty);
  command
      .add_option("--table", flags.tables,
                  "With --from: undo the changes to this table only. May be repeated.")
      ->type_name("NAME")
      ->allow_extra_args(false)
      ->needs(from);
  command
      .add_option("--backup-key-file", flags.backup.key_file,
                  "The file with the key, if the backup is encrypted. By default, "
                  "QUORATE_BACKUP_KEY_FILE.")
      ->envname("QUORATE_BACKUP_KEY_FILE")
      ->type_name("FILE");
  command
      .add_option("--cluster-id", flags.backup.cluster_id,
                  "The cluster, if there are backups of several.")
      ->type_name("ID")
      ->needs(from);
  command
      .add_option("--directory", flags.directory,
                  "With --from: where to restore two copies of the database; removed afterwards.")
      ->type_name("DIR")
      ->default_str(flags.directory)
      ->needs(from);
}

}  // namespace

void add_undo_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<UndoFlags>();
  CLI::App& command = add_data_command(
      app, "undo", "Reverse one transaction, and keep all that has happened since", chosen,
      [flags] { return run_undo_command(*flags); }, flags);
  command
      .add_option("transaction", flags->target,
                  "Its id, as `quorate history list` shows it. With --from: its index or time, as "
                  "`quorate backup log` shows them.")
      ->type_name("ID")
      ->check(check_not_empty)
      ->required();
  command.add_flag("--dry-run", flags->is_dry_run, "Show the rows and conflicts; change nothing.");
  command.add_flag("--skip-conflicts", flags->skips_conflicts,
                   "Leave the rows that are in conflict as they are, and restore the others.");
  command.add_flag("--trust-keys", flags->trusts_keys,
                   "If it is uncertain which row a reference meant, use the row that has the key.");
  add_undo_backup_options(command, *flags);
}

}  // namespace quorate
