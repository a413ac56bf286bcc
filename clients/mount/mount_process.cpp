#include "clients/mount/mount_process.hpp"

#include <spdlog/spdlog.h>

#include <atomic>
#include <cstdlib>
#include <functional>
#include <thread>
#include <utility>

#include "base/files/disk.hpp"
#include "base/process/logging.hpp"
#include "base/process/service_manager.hpp"
#include "base/util/error_reason.hpp"
#include "clients/child/supervised_command.hpp"
#include "clients/cpp/client_command.hpp"
#include "clients/cpp/user_cache.hpp"
#include "clients/mount/fuse_mount.hpp"

namespace quorate::mount {
namespace {

constexpr fuse::Millis kWatchPause{20};
constexpr std::chrono::seconds kPrefetchPause{1};
constexpr std::chrono::seconds kStopTime{2};

// Only one mount may use a cache at a time. Removes what an earlier one has staged.
Result<std::shared_ptr<void>> lock_mount_cache(const std::filesystem::path& cache) {
  Result<std::shared_ptr<void>> lock = system_disk().lock_directory(cache);
  if (!lock)
    return fail(lock.error().code,
                lock.error().message + ". Each mount needs a --cache of its own.");
  for (const std::string& name : system_disk().list(cache).value_or(std::vector<std::string>())) {
    if (name.ends_with(".staged")) std::ignore = system_disk().remove(cache / name);
  }
  return lock;
}

class MountProcess {
 public:
  MountProcess(ApiClient& server, MountOptions options, const ServiceManager& manager)
      : options_(std::move(options)),
        manager_(manager),
        link_(*server.nodes(), server.options.authorization, signals_.is_cancelled()),
        lease_(link_, options_.lease),
        bare_directory_(options_.directory),
        context_{.link = link_,
                 .lease = lease_,
                 .run_helper = std::bind_front(&HelperPool::run, &helpers_),
                 .bare_directory = bare_directory_,
                 .mode = options_.mode,
                 .has_linearizable_reads = options_.has_linearizable_reads,
                 .directory = options_.directory,
                 .cache = options_.cache,
                 .on_end = [this] { has_ended_database_ = true; }},
        directory_(context_, options_.databases),
        files_{.context = context_,
               .directory = directory_,
               .helpers = helpers_,
               .users = options_.users} {}

  // Returns the exit code.
  int run() {
    const Result<void> started = start();
    int code = EXIT_SUCCESS;
    if (started) {
      code = watch();
    } else if (!signals_.is_cancelled()) {
      code = report_failure(started.error().message);
    }
    stop();
    return code;
  }

 private:
  MountReport describe() const {
    MountReport report{.directory = options_.directory,
                       .mode = options_.mode == MountMode::shared ? "shared" : "read_only"};
    if (options_.mode == MountMode::exclusive) report.mode = is_serving_ ? "exclusive" : "standby";
    for (const MountDirectory::Entry& entry : directory_.entries()) {
      if (const auto database = entry->database()) database->add_to(report);
    }
    return report;
  }

  Result<void> start() {
    const rlimit open_files = child::raise_open_files();
    if (auto reported = lease_.start([this] { return describe(); }); !reported) return reported;
    const Result<std::vector<MountDirectory::Entry>> entries = find_first_entries();
    if (!entries) return fail(entries);
    if (options_.mode == MountMode::exclusive) {
      if (auto owned = own_all(*entries); !owned) return owned;
    }
    signals_.set_cancelling(false);
    directory_.stop_waiting_in_outages();
    if (auto mounted = mount_files(fuse_, files_); !mounted) return mounted;
    is_serving_ = true;
    const std::string status = "Mounted on " + options_.directory.string();
    spdlog::info("{}", status);
    manager_.report_ready(status);
    if (options_.command.empty() || signals_.is_stop_requested() || lease_.is_lost()) return {};
    child::CommandOptions command{.words = options_.command, .open_files = open_files};
    if (options_.mode == MountMode::exclusive)
      command.lease_left = [this] { return lease_.time_left(); };
    return command_.start(std::move(command));
  }

  // Those that are named must exist, or be created. An exclusive mount needs to know all.
  Result<std::vector<MountDirectory::Entry>> find_first_entries() {
    std::vector<std::string> names(options_.databases.begin(), options_.databases.end());
    if (names.empty()) {
      Result<std::vector<std::string>> all = directory_.list_names();
      if (!all) return fail(all);
      for (const std::string& name : *all) bare_directory_.block(name);
      if (options_.mode != MountMode::exclusive) return {};
      if (all->empty()) {
        return fail(ErrorCode::not_found,
                    "There is no database to own. Name one with --database, which creates it.");
      }
      names = std::move(*all);
    }
    std::vector<MountDirectory::Entry> entries;
    for (const std::string& name : names) {
      Result<MountDirectory::Entry> entry = directory_.find(name);
      if (!entry && entry.error().code == ErrorCode::not_found &&
          options_.mode != MountMode::read_only) {
        entry = directory_.create(name);
        if (entry) spdlog::info("Created the database {}", name);
      }
      if (!entry) return fail(entry.error().code, name + ": " + entry.error().message);
      bare_directory_.block(name);
      (*entry)->warn_unless_writable();
      entries.push_back(std::move(*entry));
    }
    return entries;
  }

  // All mounts take them in the order of their names, so no two wait for each other. A standby
  // keeps the named ones in its cache, so that it takes over quickly.
  Result<void> own_all(const std::vector<MountDirectory::Entry>& entries) {
    fuse::Clock::time_point next_prefetch;
    bool is_told = false;
    for (auto next = entries.begin(); next != entries.end();) {
      if (signals_.is_cancelled() || lease_.is_lost()) return fail(lease_has_ended());
      const Result<void> owned = (*next)->try_to_own();
      if (owned) {
        ++next;
        continue;
      }
      const Error& error = owned.error();
      const bool has_owner = error.reason == ErrorReason::database_owned;
      if (!has_owner && !may_pass(error))
        return fail(error.code, (*next)->client().name() + ": " + error.message);
      if (has_owner && !std::exchange(is_told, true)) announce_standby(error);
      if (has_owner && fuse::Clock::now() > next_prefetch && !options_.databases.empty()) {
        // A failure that lasts will show when the database is opened.
        for (const auto& entry : entries) [[maybe_unused]]
          const auto fetched = entry->prefetch();
        next_prefetch = fuse::Clock::now() + kPrefetchPause;
      }
      std::this_thread::sleep_for(kOwnerPause);
    }
    return {};
  }

  // A standby that runs the application itself is ready, or the machine would never finish booting.
  // Otherwise, the units that are ordered after it must find the directory mounted.
  void announce_standby(const Error& owned) const {
    const std::string status = "Standing by. " + owned.message;
    spdlog::info("{}", status);
    if (options_.command.empty()) {
      manager_.report_status(status);
    } else {
      manager_.report_ready(status);
    }
  }

  static Error lease_has_ended() {
    return {.code = ErrorCode::node_unavailable,
            .message =
                "The lease has ended, because it could not be renewed in time. A standby may "
                "own the databases by now, so this mount stops."};
  }

  int watch() {
    for (;; std::this_thread::sleep_for(kWatchPause)) {
      if (lease_.is_lost()) return report_failure(lease_has_ended().message);
      const Result<std::optional<int>> code = command_.poll();
      if (!code) return report_failure(code.error().message);
      if (code->has_value()) return **code;
      if (has_ended_database_ && options_.mode == MountMode::exclusive)
        return report_failure("The mount stops, because it has lost one of its databases.");
      if (fuse_.has_ended()) {
        if (!command_.process().is_started()) return EXIT_SUCCESS;
        return report_failure(options_.directory.string() +
                              " was unmounted, covered or moved, so the command is killed.");
      }
      if (signals_.is_stop_requested()) return EXIT_SUCCESS;
    }
  }

  void stop() {
    command_.process().kill();
    manager_.report_stopping();
    signals_.set_cancelling(true);
    const std::vector<MountDirectory::Entry> entries = directory_.entries();
    const fuse::Clock::time_point deadline = fuse::Clock::now() + kStopTime;
    for (const MountDirectory::Entry& entry : entries) {
      if (const auto database = entry->database()) database->stop(deadline);
    }
    fuse_.unmount();
    command_.process().wait(kStopTime);
    if (lease_.is_lost()) return;
    // Each one that is released allows some more time.
    fuse::Clock::time_point latest = fuse::Clock::now() + kStopTime;
    for (const MountDirectory::Entry& entry : entries) {
      entry->disown(latest);
      if (fuse::Clock::now() >= latest) break;
      latest = fuse::Clock::now() + kStopTime;
    }
    lease_.leave();
  }

  child::SignalRelay& signals_ = child::SignalRelay::of_process();
  const MountOptions options_;
  const ServiceManager& manager_;
  ClusterClient link_;
  fuse::MountLease lease_;
  HelperPool helpers_;
  const BareDirectory bare_directory_;
  const MountContext context_;
  MountDirectory directory_;
  FuseFiles files_;
  fuse::FuseSession fuse_;
  child::SupervisedCommand command_;
  std::atomic<bool> is_serving_ = false;
  std::atomic<bool> has_ended_database_ = false;
};

}  // namespace

void run_mount(ApiClient& server, MountOptions options) {
  const ServiceManager manager = ServiceManager::take_from_environment();
  // Threads of libfuse may wait in the kernel for ever, so nothing is destroyed.
  const auto exit_unless = [](const auto& result) {
    if (!result) exit_at_once(report_failure(result.error().message));
  };
  const Result<std::filesystem::path> directory = prepare_empty_mount_point(options.directory);
  exit_unless(directory);
  const auto cache = make_cache_directory(options.cache, "mounts", *directory);
  exit_unless(cache);
  const Result<std::shared_ptr<void>> lock = lock_mount_cache(*cache);
  exit_unless(lock);
  const Result<std::shared_ptr<ClusterNodes>> nodes = server.nodes();
  exit_unless(nodes);
  (*nodes)->members().keep_in(*cache / "members", false);
  exit_unless(server.send("GET", "/v1/databases?limit=1"));
  options.directory = *directory;
  options.cache = *cache;
  MountProcess process(server, std::move(options), manager);
  exit_at_once(process.run());
}

}  // namespace quorate::mount
