#include "tests/mount/sim/trial.hpp"

#include <fmt/format.h>

#include "core/cluster/database_info.hpp"
#include "tests/mount/sim/faults.hpp"
#include "tests/mount/sim/sim_vfs.hpp"

namespace quorate::mount_sim {
namespace {

constexpr std::int64_t kFaultTimeUs = 8 * kSecond;
// Longer than any fault lasts, with a commit that waits for it.
constexpr std::int64_t kRecoveryUs = 60 * kSecond;

class Trial {
 public:
  Trial(std::uint64_t seed, const std::filesystem::path& directory)
      : plan_(seed),
        directory_(directory),
        cluster_(directory),
        bank_(plan_.habits.unnoticed_commits == 0) {}

  SimCluster& cluster() { return cluster_; }

  TrialCounts run() {
    Bank::make_file(directory_ / "first.db");
    cluster_.create_database();
    cluster_.restore(directory_ / "first.db");
    hosts_.emplace(cluster_, bank_, plan_, directory_);
    if (plan_.has_sql_client) Process::current().spawn([this] { write_by_sql(); });
    cause_faults();
    calm_down();
    check_mounts();
    counts_.transfers = bank_.check(fetch_database());
    cluster_.check_replicas_are_equal();
    plan_.habits.expects_no_error = false;
    if (plan_.ends_with_recovery) check_recovery();
    if (plan_.ends_with_restore) check_restore();
    counts_.events = scheduler().events_run();
    counts_.acknowledged = bank_.acknowledged();
    counts_.errors = hosts_->errors();
    counts_.takeovers = std::max<std::int64_t>(hosts_->owners() - 1, 0);
    return counts_;
  }

 private:
  void write_by_sql() {
    for (; !is_calm_; sleep_us(random().between(0, 300 * kMs))) {
      const Transfer transfer = bank_.new_transfer(0);
      if (cluster_.write(transfer.statements())) bank_.acknowledge(transfer, 0);
    }
  }

  void cause_faults() {
    std::vector<Fault> faults;
    for (const Fault& fault : all_faults()) {
      if (plan_.faults.contains(fault.name)) faults.push_back(fault);
    }
    const std::int64_t longest_pause_us = plan_.is_hurried ? 200 * kMs : 2 * kSecond;
    for (const std::int64_t end_us = now_us() + kFaultTimeUs; now_us() < end_us;) {
      sleep_us(random().between(0, longest_pause_us));
      const Fault& fault = faults.at(random().next() % faults.size());
      Host& host = hosts_->any();
      trace(fmt::format("{} ({})", fault.name, host.name()));
      fault.cause(cluster_, host);
      ++counts_.faults;
    }
  }

  void calm_down() {
    trace("all is calm");
    is_calm_ = true;
    cluster_.network().calm(500);
    sleep_us(random().between(0, kSecond));
    hosts_->end_applications();
    // Requests that were held up arrive, and paused processes go on.
    sleep_us(11 * kSecond);
    if (!poll_until([this] { return cluster_.is_whole(); }, kRecoveryUs))
      violate("no progress: the cluster does not recover");
    plan_.habits.lost_locks = plan_.habits.unnoticed_commits = 0;
  }

  // Returns false if the host does not serve, or stops doing so.
  static bool run_on(Host& host, const std::function<void(Application&)>& work) {
    if (host.mount == nullptr) return false;
    host.mount->has_stray_write = false;
    Client& client = host.mount->new_client(false);
    bool is_done = false;
    client.spawn([&, tenancy = host.tenancy] {
      Application application(client, *tenancy);
      work(application);
      is_done = true;
    });
    if (!poll_until([&] { return is_done || !client.is_alive(); }, 2 * kRecoveryUs))
      violate("no progress on " + host.name());
    client.end();
    return is_done;
  }

  // Returns the number of transfers.
  std::int64_t transfer_once() {
    std::optional<std::int64_t> count;
    const auto transfer = [&count](Application& application) {
      while (!count) count = application.try_transfer();
    };
    const auto is_done = [&] {
      Host& host = hosts_->any();
      return host.plan.may_write && run_on(host, transfer);
    };
    if (!poll_until(is_done, kRecoveryUs)) violate("no progress: no mount serves");
    return *count;
  }

  // Each mount shows all transfers, also without a write of its own.
  void check_mounts() {
    const bool is_certain = plan_.habits.unpublished_commits == 0;
    const std::int64_t count = is_certain ? bank_.check(fetch_database()) : transfer_once();
    for (Host& host : hosts_->all()) {
      run_on(host, [count](Application& application) {
        while (application.try_read() < count) sleep_us(50 * kMs);
      });
    }
    transfer_once();
  }

  std::filesystem::path fetch_database() {
    // A probe may still be on its way when this returns.
    static LinkFaults no_faults;
    const std::atomic<bool> is_cancelled = false;
    ClusterClient link(cluster_.nodes_behind(no_faults), "", is_cancelled);
    const mount::PageClient client(link, kDatabaseName, database_id_text(kDatabaseId));
    std::filesystem::path path = directory_ / fmt::format("fetched{}.db", now_us());
    Result<mount::FetchedFile> file = mount::FetchedFile::open(client, path);
    const Result<void> done = file ? file->refresh(client) : fail(file);
    if (!done) violate("the database cannot be fetched: " + done.error().message);
    return path;
  }

  // A recovery would make the very WAL index at which the idle connection has filled its cache.
  void check_recovery() {
    Host& host = hosts_->all().front();
    if (host.mount != nullptr) host.mount->end();
    poll_until([&host] { return host.mount != nullptr && host.mount->is_alive(); }, kRecoveryUs);
    run_on(host, [&host](Application& idle) {
      idle.try_read();
      run_on(host, [&host](Application& other) {
        while (!other.try_transfer()) continue;
        other.try_checkpoint();
        host.mount->damage_wal_index();
        other.try_read();
      });
      idle.try_read();
    });
  }

  // A connection must not outlive a restore, even one that changes no page.
  void check_restore() {
    for (Host& host : hosts_->all()) {
      if (host.plan.may_write && run_on(host, [this](Application& application) {
            while (!application.try_transfer()) continue;
            application.try_read();
            const std::shared_ptr<Inodes> before = application.inodes();
            trace("the database is restored");
            cluster_.restore(fetch_database());
            if (application.try_transfer() && application.inodes() == before)
              violate("a connection has committed after a restore");
          }))
        break;
    }
    transfer_once();
    bank_.check(fetch_database());
  }

  Plan plan_;
  const std::filesystem::path directory_;
  SimCluster cluster_;
  Bank bank_;
  std::optional<Hosts> hosts_;
  bool is_calm_ = false;
  TrialCounts counts_;
};

}  // namespace

TrialCounts run_trial(std::uint64_t seed, const std::filesystem::path& directory, bool is_verbose) {
  begin_simulation(seed, is_verbose);
  install_mount_vfs();
  // The threads of both never end.
  static Process* const world = new Process();
  static Trial* trial = nullptr;
  std::optional<TrialCounts> counts;
  world->spawn([&] {
    try {
      trial = new Trial(seed, directory);
      counts = trial->run();
    } catch (const SQLite::Exception& error) {
      violate(std::string("the cluster's database cannot be read: ") + error.what());
    }
  });
  while (!counts && scheduler().step()) {
    if (trial != nullptr) trial->cluster().run_handlers();
  }
  return counts.value();
}

}  // namespace quorate::mount_sim
