#include "clients/mount/mount_command.hpp"

#include <pwd.h>
#include <CLI/CLI.hpp>

#include <memory>
#include <utility>

#include "base/process/logging.hpp"
#include "base/util/whole_number.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/database_choice.hpp"
#include "clients/cpp/duration_option.hpp"
#include "clients/mount/mount_process.hpp"
#include "protocol/databases/database_names.hpp"

namespace quorate {
namespace {

struct MountFlags : ServerFlags {
  std::string directory;
  std::string cache;
  std::vector<std::string> databases;
  std::vector<std::string> users;
  std::vector<std::string> command;
  std::uint32_t lease_ms = fuse::kDefaultLease.count();
  bool is_exclusive = false;
  bool is_read_only = false;
  bool has_linearizable_reads = false;
  bool has_stale_reads = false;
};

int run_mount_command(MountFlags& flags) {
  mount::MountOptions options{
      .directory = flags.directory,
      .cache = flags.cache,
      .has_linearizable_reads =
          flags.has_linearizable_reads || !(flags.has_stale_reads || flags.is_exclusive),
      .databases = {flags.databases.begin(), flags.databases.end()},
      .lease = fuse::Millis(flags.lease_ms),
      .command = flags.command};
  if (flags.is_exclusive) options.mode = mount::MountMode::exclusive;
  if (flags.is_read_only) options.mode = mount::MountMode::read_only;
  for (const std::string& name : options.databases) {
    if (auto mountable = check_name_is_mountable(name); !mountable)
      return report_failure(mountable.error().message);
  }
  if (!paths_in_urls(flags.server.options.url).empty())
    return report_failure("A mount needs URLs without /db/. Choose databases with --database.");
  for (const std::string& name : flags.users) {
    const passwd* const user = ::getpwnam(name.c_str());
    const std::optional<uid_t> id = user != nullptr ? user->pw_uid : whole_number<uid_t>(name);
    if (!id) return report_failure("This machine has no user " + name + ".");
    options.users.insert(*id);
  }
  set_up_logging("info", "text");
  mount::run_mount(flags.server, std::move(options));
}

void add_mount_modes(CLI::App& command, MountFlags& flags) {
  CLI::Option* const exclusive = command.add_flag(
      "--exclusive", flags.is_exclusive,
      "Wait until no other mount owns the databases, and then be their only writer.");
  command.add_flag("--read-only", flags.is_read_only, "Follow the databases, and refuse writes.")
      ->excludes(exclusive);
  CLI::Option* const linearizable = command.add_flag(
      "--linearizable", flags.has_linearizable_reads,
      "Make each read transaction wait until the leader confirms that the replica is current. That "
      "is the default, except with --exclusive, whose replica has every write.");
  command
      .add_flag(
          "--stale-reads", flags.has_stale_reads,
          "Read without asking the leader. That is faster, and works without a leader, but may "
          "miss the latest writes of other hosts.")
      ->excludes(linearizable);
  command
      .add_option("--lease-ms", flags.lease_ms,
                  "With --exclusive: a standby takes over after this much silence. A mount that "
                  "cannot reach the leader stops a little earlier.")
      ->type_name("MS")
      ->transform(duration_in(DurationUnit::milliseconds))
      ->default_str(std::to_string(flags.lease_ms))
      ->check(CLI::Range(fuse::kShortestLeaseMs, kLongestLeaseMs))
      ->needs(exclusive);
}

}  // namespace

void add_mount_command(CLI::App& app, std::function<int()>& chosen) {
  const auto flags = std::make_shared<MountFlags>();
  CLI::App& command = add_client_command(
      app, "mount", "Show the cluster's databases as SQLite files, for unchanged applications",
      chosen, [flags] { return run_mount_command(*flags); }, flags);
  command.add_option("directory", flags->directory, "An empty directory. It is created if needed.")
      ->type_name("DIR")
      ->required();
  command
      .add_option("command", flags->command,
                  "After --: a program to run while the directory is mounted. The mount ends with "
                  "it, and has its exit code.")
      ->type_name("COMMAND");
  command
      .add_option("--database", flags->databases,
                  "Show only this database, and create it if it does not exist. May be repeated.")
      ->type_name("NAME")
      ->allow_extra_args(false)
      ->check(database_name_problem);
  add_mount_modes(command, *flags);
  command
      .add_option("--cache", flags->cache,
                  "Where to keep the local replicas. By default, below ~/.cache/quorate.")
      ->type_name("DIR");
  command
      .add_option("--allow-user", flags->users,
                  "Let this user of the machine open the files too. May be repeated.")
      ->type_name("USER")
      ->allow_extra_args(false);
}

}  // namespace quorate
