#include "server/cli/backup_commands.hpp"

#include <spdlog/spdlog.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <limits>
#include <memory>
#include <tuple>

#include "base/files/durable_directories.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_choice.hpp"
#include "server/backup/format/database_list.hpp"
#include "server/backup/restoring/backup_restore.hpp"
#include "server/backup/restoring/restore_check.hpp"
#include "server/cli/backup_history.hpp"
#include "server/cli/backup_source.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

struct BackupFlags : BackupPlace {
  std::string since;
  std::string table;
  std::string file;
  std::string directory = temporary_directory();
  bool is_for_server = false;
};

void warn_of_gaps(const BackupCatalog& catalog) {
  for (const auto& [first, last] : catalog.gaps()) {
    std::cerr << "quorate: The log of cluster " << catalog.cluster_id << " lacks the indexes "
              << first << " to " << last << ".\n";
  }
}

// `only` is a name, or empty.
Result<void> print_backed_up_databases(BackupStore& store, const BackupCatalog& catalog,
                                       const std::string& only) {
  const bool has_key = check_key(store, catalog).has_value();
  BackupReader reader(store, catalog);
  auto found = has_key ? list_backed_up_databases(reader, 0) : BackedUpDatabases();
  // The catalog may hold only users and settings.
  if (has_key && found && found->empty() && catalog.losses.empty()) return {};
  for (const BackupManifest& manifest : catalog.manifests) {
    std::cout << (manifest.is_partial ? "  snapshots of only some databases, of "
                                      : "  snapshots of the other databases, of ")
              << time_text(manifest.time_ms) << ", index " << manifest.index
              << "; every moment up to index " << catalog.reach_from(manifest.log_after) << "\n";
  }
  if (!has_key) {
    std::cout << "  the names of its databases need the key\n";
    return {};
  }
  if (!found) return fail(found);
  (*found)[kMainDatabase].name = kMainName;
  std::vector<std::pair<DatabaseId, BackedUpDatabase>> databases(found->begin(), found->end());
  std::ranges::sort(databases, {}, [](const auto& each) {
    const BackedUpDatabase& database = each.second;
    return std::tuple(database.created_ms != 0, database.name, database.created_ms);
  });
  for (const auto& [id, database] : databases) {
    if (!only.empty() && only != database.name) continue;
    std::cout << "  database " << database.name;
    if (database.created_ms != 0) std::cout << ", created " << time_text(database.created_ms);
    if (std::ranges::count(catalog.losses, id, &BackupLoss::first) != 0)
      std::cout << "; its latest point needs a new snapshot";
    if (database.last_index) std::cout << "; deleted after index " << *database.last_index;
    std::cout << "\n";
  }
  return {};
}

std::string databases_text(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " more database" : " more databases");
}

int list_backups(const BackupFlags& flags) {
  auto store = BackupStore::open(flags.from, flags.key_file);
  if (!store) return report_failure(store.error().message);
  const auto catalogs = read_catalogs(**store);
  if (!catalogs) return report_failure(catalogs.error().message);
  if (catalogs->empty()) return report_failure(no_backup(flags));
  int status = EXIT_SUCCESS;
  for (const BackupCatalog& catalog : *catalogs) {
    const auto fingerprint = read_fingerprint(**store, catalog);
    if (!fingerprint) return report_failure(fingerprint.error().message);
    const std::string key = fingerprint->value_or("");
    std::cout << "cluster " << catalog.cluster_id
              << (key.empty() ? "" : ", encrypted with the key ") << key << "\n";
    for (const BackupSnapshot& snapshot : catalog.snapshots) {
      if (snapshot.parts == 0) continue;
      const auto logs = catalog.logs_after(snapshot);
      std::cout << "  snapshot of " << time_text(snapshot.time_ms) << ", index " << snapshot.index;
      if (!snapshot.has_all_parts)
        std::cout << "; cannot be used, because files are missing";
      else if (!logs.empty())
        std::cout << "; every moment up to " << time_text(logs.back().time_ms) << ", index "
                  << logs.back().last;
      std::cout << "\n";
    }
    if (!catalog.checks.empty()) {
      std::cout << "  restore check passed at " << time_text(catalog.checks.back().time_ms)
                << ", index " << catalog.checks.back().index << "\n";
    }
    if (catalog.has_databases()) {
      if (auto printed = print_backed_up_databases(**store, catalog, flags.database); !printed)
        status = report_failure(printed.error().message);
    }
    warn_of_gaps(catalog);
    // The names need no key.
    if (!(*store)->key) continue;
    if (auto fits = check_key(**store, catalog); !fits)
      status = report_failure(fits.error().message);
  }
  return status;
}

int show_history(const BackupFlags& flags) {
  const Result<BackupMoment> since = parse_moment(flags.since);
  if (!since) return report_failure(since.error().message);
  const Result<OpenBackup> source = open_backup(flags);
  if (!source) return report_failure(source.error().message);
  if (since->index || source->moment.index)
    return report_failure("--since and --to must be times here.");
  const auto shown =
      print_history(*source->store, source->catalog, since->time_ms.value_or(0) / 1'000 * 1'000,
                    source->moment.time_ms.value_or(std::numeric_limits<std::int64_t>::max()),
                    flags.database, flags.table, std::cout);
  if (!shown) return report_failure(shown.error().message);
  warn_of_gaps(source->catalog);
  if (*shown == 0)
    std::cerr << "quorate: No changes found" << (flags.table.empty() ? "" : " in ") << flags.table
              << ".\n";
  if (const auto& logs = source->catalog.logs; !logs.empty() && !source->moment.time_ms) {
    std::cerr << "quorate: The backup ends at " << time_text(logs.back().time_ms) << ", index "
              << logs.back().last << ". Newer writes follow with the next backup.\n";
  }
  return EXIT_SUCCESS;
}

int verify(const BackupFlags& flags) {
  const std::jthread guard =
      flags.is_for_server ? run_as_restore_check(flags.directory) : std::jthread();
  spdlog::set_level(spdlog::level::off);
  const Result<OpenBackup> source = open_backup(flags);
  if (!source) return report_failure(source.error().message);
  const auto restored = show_progress("reading", [&](const OnRead& on_read) {
    BackupReader reader(*source->store, source->catalog, on_read);
    Result<RestoredNode> verified =
        verify_backup(reader, source->moment, flags.database, flags.directory);
    if (flags.is_for_server) print_restore_losses(reader.losses());
    return verified;
  });
  if (!restored) return report_failure(restored.error().message);
  std::cout << "index " << restored->index << " was restored";
  if (!flags.database.empty() && !restored->is_confirmed) {
    std::cout << " for the database " << flags.database << ", whose pages match their checksums\n";
  } else {
    std::cout << (restored->is_confirmed
                      ? ", and is equal to what the cluster had\n"
                      : "; the cluster's digest at that index is not known, only "
                        "every few seconds\n");
    if (restored->further_databases != 0) {
      std::cout << "besides main, the pages of " << databases_text(restored->further_databases)
                << " match their checksums\n";
    }
  }
  return restored->damage.empty()
             ? EXIT_SUCCESS
             : report_failure("Restart the cluster's leader to get a new snapshot.");
}

int restore(const BackupFlags& flags) {
  const NodeConfig node{
      .id = "n1", .preferred_leader = true, .database = flags.file, .log = flags.file + "-log"};
  if (!fs::path(node.database).has_filename()) return report_failure("--db must name a file.");
  if (auto vacant = check_vacant(node); !vacant) return report_failure(vacant.error().message);
  spdlog::set_level(spdlog::level::off);
  const Result<OpenBackup> source = open_backup(flags);
  if (!source) return report_failure(source.error().message);
  if (const fs::path directory = fs::path(flags.file).parent_path(); !directory.empty()) {
    const std::error_code error = create_durable_directories(directory);
    if (error)
      return report_failure("Cannot create " + directory.string() + ": " + error.message() + ".");
  }
  const auto restored = show_progress("restoring", [&](const OnRead& on_read) {
    return restore_node(*source->store, source->catalog, source->moment, flags.database, node,
                        on_read);
  });
  if (!restored) return report_failure(restored.error().message);
  if (restored->cluster_id.empty()) {
    std::cout << flags.file << " has the database " << flags.database << " as of index "
              << restored->index << ". Read it with sqlite3, or add it to a cluster: quorate db "
              << "create NAME --file " << flags.file << "\n";
    return EXIT_SUCCESS;
  }
  std::cout << flags.file << " has the data as of index " << restored->index
            << ". Read it with sqlite3, or serve it as a new cluster: quorate serve --db "
            << flags.file << "\nFor more nodes, add one more --db PATH for each.\n"
            << restored->revocations;
  if (restored->further_databases != 0) {
    std::cout << "Besides main, that cluster has " << databases_text(restored->further_databases)
              << ", in " << flags.file << "-databases.\n";
  } else if (!flags.database.empty() && source->catalog.has_databases()) {
    std::cout << "It has only main. Without --database, all databases are restored.\n";
  }
  return EXIT_SUCCESS;
}

CLI::App& add_command(CLI::App& parent, const std::string& name, const std::string& description,
                      std::function<int()>& chosen, int (*run)(const BackupFlags&),
                      const std::shared_ptr<BackupFlags>& flags) {
  CLI::App& command = *parent.add_subcommand(name, description);
  command
      .add_option("--from", flags->from,
                  "The directory or s3://BUCKET/PREFIX that `quorate serve --backup-to` names. "
                  "Required, unless QUORATE_BACKUP_TO is set.")
      ->envname("QUORATE_BACKUP_TO")
      ->type_name("DIR|URL")
      ->required();
  command
      .add_option("--backup-key-file", flags->key_file,
                  "The file with the key, if the backup is encrypted. By default, "
                  "QUORATE_BACKUP_KEY_FILE.")
      ->envname("QUORATE_BACKUP_KEY_FILE")
      ->type_name("FILE");
  command.add_option("--database", flags->database, "Only this database. By default, all of them.")
      ->type_name("NAME")
      ->check(database_name_problem);
  command.callback([&chosen, run, flags] { chosen = [run, flags] { return run(*flags); }; });
  return command;
}

void add_moment(CLI::App& command, BackupFlags& flags) {
  command
      .add_option("--to", flags.to,
                  "The last point in time to include: an index, or a time with its zone such as "
                  "2026-05-01T12:30:00Z. By default, everything.")
      ->type_name("TIME|INDEX")
      // Perhaps from a variable that is not set.
      ->check([](const std::string& text) { return text.empty() ? "It is empty." : ""; });
  command
      .add_option("--cluster-id", flags.cluster_id, "The cluster, if there are backups of several.")
      ->type_name("ID");
}

}  // namespace

void add_backup_commands(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& backup = *app.add_subcommand(
      "backup", "Inspect and verify the backups that `quorate serve --backup-to` keeps");
  backup.require_subcommand(1);
  add_command(backup, "list", "Show which points in time can be restored", chosen, list_backups,
              std::make_shared<BackupFlags>());
  const auto shown = std::make_shared<BackupFlags>();
  CLI::App& history = add_command(
      backup, "log", "List what was changed when, to find the point in time before a mistake",
      chosen, show_history, shown);
  add_moment(history, *shown);
  history.add_option("--since", shown->since, "The earliest time to list.")->type_name("TIME");
  history.add_option("--table", shown->table, "List the changes of this table only.")
      ->type_name("NAME");
  const auto verified = std::make_shared<BackupFlags>();
  CLI::App& check =
      add_command(backup, "verify", "Restore a backup, and compare it with what the cluster had",
                  chosen, verify, verified);
  add_moment(check, *verified);
  check.add_option("--directory", verified->directory, "Where to restore it; removed afterwards.")
      ->type_name("DIR")
      ->default_str(verified->directory);
  check.add_flag("--for-server", verified->is_for_server)->group("");
  const auto restored = std::make_shared<BackupFlags>();
  CLI::App& command = add_command(
      app, "restore", "Write a database file as of any point in time that a backup covers", chosen,
      restore, restored);
  add_moment(command, *restored);
  command.add_option("--db", restored->file, "The database to create. Required.")
      ->type_name("PATH")
      ->required();
}

}  // namespace quorate
