#include "tests/sim/world.hpp"

#include <cstdio>
#include <functional>
#include <utility>

#include "core/storage/snapshot_files.hpp"

namespace quorate::sim {
namespace {

// No entry is ever stale, and a wrong row does not change the digest.
void check_fit(const NodeId& id, const std::string& complaint) {
  if (complaint.contains("made for other content"))
    throw Violation(id + " got changes that do not fit: " + complaint);
}

// The control of a rule needs further databases exactly if the rule is about them.
bool has_databases(std::uint64_t seed, std::optional<Rule> broken) {
  return broken ? *broken >= Rule::wait_for_own_proposals : seed % 2 == 1;
}

}  // namespace

World::World(std::uint64_t seed, std::optional<Rule> broken, bool verbose)
    : scheduler_(seed),
      executor_(scheduler_, no_offset_),
      network_(scheduler_, executor_),
      broken_(broken),
      verbose_(verbose),
      has_databases_(has_databases(seed, broken)),
      has_lasting_fault_(seed % 11 < 2) {
  Random& random = scheduler_.random;
  hunts_leaders_ = random.chance(450);
  const std::int64_t sizes[] = {3, 3, 3, 3, 5, 2};
  const std::int64_t size = sizes[random.between(0, hunts_leaders_ ? 4 : 5)];
  embedded_ = random.chance(500);
  network_.keeps_order = random.chance(500);
  network_.tells_of_crashes = random.chance(500);
  // One entry per message.
  if (random.chance(500)) limits_.append_bytes = 1;
  if (hunts_leaders_) {
    timing_.election_timeout = std::chrono::milliseconds(150);
    timing_.heartbeat = std::chrono::milliseconds(30);
    network_.max_delay_us = 40'000;
    network_.keeps_order = random.chance(300);
    if (random.chance(500)) limits_.append_bytes = 1;
  }
  choose_faults();
  if (random.chance(500)) calm_delay_us_ = 20'000;
  if (random.chance(750)) calm_pause_us_ = 500'000;
  misreads_left_ = random.between(0, 2);
  slow_disk_per_thousand_ = random.chance(300) ? 20 : 0;
  const auto mode = random.chance(400) ? ConsistencyMode::dual_write : ConsistencyMode::quorum;
  const bool has_witness = size <= 3 && random.chance(300);
  const bool has_spare = random.chance(400);
  limits_.flush_entries = static_cast<std::size_t>(random.between(3, 60));
  // Small chunks, so that a transfer is often interrupted.
  limits_.snapshot_chunk_bytes = static_cast<std::size_t>(random.between(500, 5'000));
  if (random.chance(500))
    limits_.snapshot_bytes_per_second = static_cast<std::uint64_t>(random.between(30'000, 300'000));
  if (random.chance(500)) limits_.log_retain_bytes = 4'000;
  if (random.chance(700))
    part_bytes_ = static_cast<std::size_t>(random.between(30, random.chance(400) ? 60 : 300));
  if (random.chance(100)) limits_.witness_retain_bytes = 4'000;
  // Many clients that come back soon, and batches that wait for them.
  if (random.chance(200)) {
    hurried_clients_ = 800;
    limits_.batch_part_transactions = static_cast<std::size_t>(random.between(1, 3));
    timing_.gather = std::chrono::milliseconds(100);
    if (random.chance(500)) impatient_clients_ = 700;
  }
  if (seed % 5 == 0) lock_share_ = 600;
  limits_.early_lock_release = seed % 7 != 0;
  degrades_ = random.chance(500);
  const auto count =
      static_cast<std::size_t>(size + (has_witness && size == 2 ? 1 : 0) + (has_spare ? 1 : 0));

  for (std::size_t i = 0; i < (embedded_ ? 1 : count); ++i) {
    coordinators_.push_back(std::make_unique<MultiDbCoordinator>(MultiDbCoordinator::Options{
        .executor = executor_,
        .limits = {},
        .on_node_down = [this](const NodeId& id, NodeState state,
                               const Error& why) { on_down(id, state, why); },
        .on_database_down =
            [this](const NodeId& id, const DatabaseInfo& database, NodeState state,
                   const Error& why) { on_database_down(id, database.id, state, why); },
        .broken = broken_}));
  }
  for (std::size_t i = 1; i <= count; ++i) {
    hosts_.push_back(std::make_unique<Host>(random));
    Host& host = *hosts_.back();
    host.config = {
        .id = "n" + std::to_string(i), .preferred_leader = i == 1, .database = {}, .log = {}};
    host.is_out = has_spare && i == count;
    host.is_witness = has_witness && !host.is_out && i == count - (has_spare ? 1 : 0);
    host.files.misreads = [this, &host](const std::filesystem::path& path, std::size_t bytes) {
      const bool is_lent = path == "db.lent" && bytes <= host.limits.snapshot_chunk_bytes;
      return is_lent && misreads_left_ > 0 && scheduler_.random.chance(50) && misreads_left_-- > 0;
    };
    host.log.on_write = [this, &host] {
      if (disturbs_ && scheduler_.random.chance(slow_disk_per_thousand_)) {
        host.consensus->block_until(scheduler_.now_us() +
                                    scheduler_.random.between(1'000, 900'000));
      }
    };
    // This also draws the host's instance.
    open_log(host);
  }
  network_.on_send = [this](const Message& message) { check_vote(message); };
  settle_settings();
  memberships_[0] = first_membership();
  memberships_[0].begin_with_state();
  logged_members_[0] = memberships_[0];
  logged_modes_[0] = first_mode_ = mode;
  if (has_databases_) choose_cluster_state();
  for (auto& host : hosts_) {
    if (!host->is_out) begin(*host);
  }
}

// Configures the hosts. In some clusters, every node has different settings.
void World::settle_settings() {
  Random& random = scheduler_.random;
  const bool is_mixed = random.chance(200);
  for (auto& host : hosts_) {
    host->limits = limits_;
    host->timing = timing_;
    if (!is_mixed) continue;
    host->timing.election_timeout *= random.between(1, 3);
    host->limits.flush_entries = static_cast<std::size_t>(random.between(3, 60));
    host->limits.append_bytes = random.chance(500) ? 1 : CoreLimits{}.append_bytes;
    host->limits.log_retain_bytes = random.chance(500) ? 4'000 : CoreLimits{}.log_retain_bytes;
    host->limits.snapshot_chunk_bytes = static_cast<std::size_t>(random.between(500, 5'000));
    host->limits.turn_silence = std::chrono::milliseconds(40);
    host->limits.turn_time = std::chrono::milliseconds(100);
    host->limits.batch_transactions = static_cast<std::size_t>(random.between(1, 20));
  }
}

World::~World() {
  // Clients whose callbacks are only now called, because they are dropped, must not send any more
  // requests.
  clients_run_ = false;
  for (auto& host : hosts_) {
    if (is_up(*host)) crash(*host, false);
  }
}

// Returns null if the log has lost its end, and with it some of its promises.
std::unique_ptr<SimLogStore> World::open_log(Host& host) {
  auto log = SimLogStore::open(host.files, host.log, broken_);
  if (!log) throw Violation(host.config.id + " does not start: " + log.error().message);
  return std::move(*log);
}

void World::start(Host& host) {
  std::unique_ptr<SimLogStore> log = open_log(host);
  if (log == nullptr) return wipe(host);
  host.joins = false;
  host.crash_scheduled = false;
  host.checked_leader_term = 0;
  host.checked_commit = 0;
  host.checked_views = 0;
  host.strikes_on_apply = false;
  host.consensus = std::make_unique<SimExecutor>(scheduler_, host.wall_offset_us);
  if (host.is_witness) return start_witness(host, std::move(log));
  if (broken_ == Rule::bound_clock_steps) host.disk->most_clock_step_us = INT64_MAX;
  host.writer = std::make_unique<SimExecutor>(scheduler_, host.wall_offset_us);
  host.readers = std::make_unique<SimExecutor>(scheduler_, host.wall_offset_us);
  host.lanes = std::make_unique<SimExecutor>(scheduler_, host.wall_offset_us);
  host.lanes->pool_delay_us = [this] { return lane_delay_us(); };
  host.lane_timers = std::make_unique<SimExecutor>(scheduler_, host.wall_offset_us);
  MultiDbCoordinator& coordinator = coordinator_of(host);
  auto snapshots = open_snapshot_files("db", host.files);
  if (snapshots->completed()) {
    ++summary_.snapshots;
    host.repairs = false;
  }
  if (host.disk->current()->torn && !host.repairs && !snapshots->completed()) ++summary_.replays;
  auto node = DbNode::open(
      {.node = host.config,
       .limits = host.limits,
       .timing = host.timing,
       .dual_write_degrade = degrades_,
       .repair = host.repairs,
       .engine_name = "memory",
       .engine = open_engine(host, kMainDatabase, host.disk, "db.lent"),
       .log = std::move(log),
       .snapshots = std::move(snapshots),
       .main_files = main_files_of(host),
       .databases = open_store(host),
       .consensus = *host.consensus,
       .writer = *host.writer,
       .readers = *host.readers,
       .lanes = *host.lanes,
       .lane_timers = *host.lane_timers,
       .transport = network_.end_of(host.config.id),
       .observer = coordinator.observer(),
       .part_bytes = part_bytes_,
       .broken = broken_,
       .writer_cpu_us = [this, &host] { return host.spins ? scheduler_.now_us() : 0; }});
  if (!node) throw Violation(host.config.id + " does not start: " + node.error().message);
  host.node = std::move(*node);
  check_fit(host.config.id, host.node->view().detail);
  host.checked_applied = host.node->applied_index();
  network_.attach(host.config.id, *host.node);
  coordinator.attach(*host.node);
  host.node->start();
  trace(host.config.id + " starts at " + std::to_string(host.checked_applied));
}

MainFiles World::main_files_of(Host& host) {
  const auto open = [this, &host](ReplicaOptions& replica) -> Result<void> {
    trace(host.config.id + " reopens main");
    host.checked_applied = 0;
    host.corrupts = host.disk->corrupt_next_batch = false;
    replica.engine = open_engine(host, kMainDatabase, host.disk, "db.lent");
    replica.snapshots = open_snapshot_files("db", host.files);
    if (replica.snapshots->completed()) ++summary_.snapshots;
    return {};
  };
  const auto distrust = [this, &host](const std::string& why) {
    check_fit(host.config.id, why);
    if (!host.repairs && !why.empty()) ++summary_.quarantines;
    host.repairs = !why.empty();
  };
  return {.open = open, .distrust = distrust};
}

void World::start_witness(Host& host, std::unique_ptr<SimLogStore> log) {
  auto witness = WitnessNode::open({.id = host.config.id,
                                    .cluster_id = "simulated",
                                    .limits = host.limits,
                                    .timing = host.timing,
                                    .log = std::move(log),
                                    .consensus = *host.consensus,
                                    .transport = network_.end_of(host.config.id),
                                    .observer = coordinator_of(host).observer(),
                                    .broken = broken_});
  if (!witness) throw Violation(host.config.id + " does not start: " + witness.error().message);
  host.witness = std::move(*witness);
  network_.attach(host.config.id, *host.witness);
  coordinator_of(host).attach(*host.witness);
  host.witness->start();
  trace("witness " + host.config.id + " starts");
}

void World::on_down(const NodeId& id, NodeState state, const Error& why) {
  for (auto& each : hosts_) {
    Host& host = *each;
    if (host.config.id != id || std::exchange(host.crash_scheduled, true)) continue;
    trace(id + " down: " + why.message);
    check_fit(id, why.message);
    // A node takes a moment to report what has failed before, and cannot while it is paused.
    const std::int64_t since_us = std::max(calm_since_us_, paused_until_us_);
    const bool is_calm = !disturbs_ && scheduler_.now_us() - since_us > kSecond / 10;
    if (is_calm && state == NodeState::failed)
      throw Violation(id + " fails although all is calm: " + why.message);
    if (why.code == ErrorCode::disk_full && why.message.starts_with("the log"))
      throw Violation(id + " has accepted entries that it has no room for: " + why.message);
    const Member* member = committed_membership()->find(id);
    if (state == NodeState::removed && member != nullptr && member->instance == host.log.instance &&
        !is_being_removed(id))
      throw Violation(id + " believes that it has been removed, and is a member");
    // The process may take a while to notice. In the meantime, it still receives requests.
    later(scheduler_.random.between(0, 3) == 0 ? scheduler_.random.between(0, 20'000) : 0,
          [this, &host, state] {
            if (!is_up(host)) return;
            // Either the whole machine crashes, or only the process.
            if (state == NodeState::failed) {
              if (scheduler_.random.chance(800)) return crash(host, true);
              close(host);
              return start_later(host);
            }
            // reconcile() takes care of it.
            if (state == NodeState::removed) return;
            if (state == NodeState::quarantined) ++summary_.quarantines;
            host.repairs = state == NodeState::quarantined;
            close(host);
            start(host);
          });
  }
}

std::unique_ptr<SimEngine> World::open_engine(Host& host, DatabaseId id,
                                              std::shared_ptr<MemoryDisk> content,
                                              const std::filesystem::path& lent) {
  return std::make_unique<SimEngine>(
      std::move(content), id != kMainDatabase, host.files, summary_.drafts,
      [this, &host, id](const Batch& batch) { see_prepare(host, id, batch); },
      [this, &host, id](const Batch& batch) { return see_extension(host, id, batch); },
      [this, &host, id](std::string_view changes) { see_changes(host, id, changes); },
      [this, &host, id](std::string_view changes) { see_apply(host, id, changes); },
      [this, lent](std::uint64_t offset, std::size_t bytes) {
        return guess_snapshot(lent, offset, bytes);
      },
      [this, &host](const Transaction& running) { see_run(host, running); });
}

void World::see_prepare(Host& host, DatabaseId id, const Batch& batch) {
  host.transactions[id].clear();
  see_held(host, id, batch);
}

void World::see_held(Host& host, DatabaseId id, const Batch& batch) {
  for (const Transaction& transaction : batch) {
    host.transactions[id].push_back(transaction.id);
    prepared_[transaction.id].insert(host.config.id);
  }
}

void World::see_changes(Host& host, DatabaseId id, std::string_view changes) {
  if (!changes.empty()) changed_by_[digest_of(changes)] = host.transactions[id];
}

void World::see_apply(Host& host, DatabaseId id, std::string_view changes) {
  for (const std::string& transaction : changed_by_[digest_of(changes)])
    prepared_[transaction].insert(host.config.id);
  if (id == kMainDatabase) host.disk->corrupt_next_batch |= std::exchange(host.corrupts, false);
}

// Returns false if the whole batch has to be re-run.
bool World::see_extension(Host& host, DatabaseId id, const Batch& more) {
  ++summary_.extensions;
  see_held(host, id, more);
  return !scheduler_.random.chance(200);
}

void World::close(Host& host) {
  if (host.node) host.node->stop();
  if (host.witness) host.witness->stop();
  network_.detach(host.config.id);
  if (scheduler_.random.chance(500)) network_.lose_in_flight_from(host.config.id);
  coordinator_of(host).detach(host.config.id, "failed", "crashed");
  // Their tasks may hold a database open.
  for (const auto* executor :
       {&host.consensus, &host.writer, &host.readers, &host.lanes, &host.lane_timers}) {
    if (*executor) (*executor)->drop_tasks();
  }
  host.consensus.reset();
  host.writer.reset();
  host.readers.reset();
  host.lanes.reset();
  host.lane_timers.reset();
  host.node.reset();
  host.witness.reset();
  host.disk->fault = nullptr;
  host.corrupts = host.disk->corrupt_next_batch = false;
}

// Simulates a power failure: the process is gone, and so is what the database had not made durable.
void World::crash(Host& host, bool restarts) {
  trace(host.config.id + " crashes");
  ++summary_.crashes;
  close(host);
  // A refusal may be under way that rests on a version which no database has after this.
  for (auto& [database, ledger] : ledgers_) {
    for (const auto& [id, known] : ledger.register_versions) register_version(ledger, id);
  }
  const auto lose_unflushed = [this](MemoryDisk& disk) {
    const auto lost = [&] { return scheduler_.random.next() % (2 * disk.unflushed() + 1); };
    const std::uint64_t copy = lost();
    const std::uint64_t state = lost();
    disk.crash(copy, state, lost());
  };
  lose_unflushed(*host.disk);
  for (const auto& [id, disk] : host.databases.disks) lose_unflushed(*disk);
  host.files.cut_power();
  if (restarts) start_later(host);
}

void World::start_later(Host& host) {
  later(scheduler_.random.between(10'000, hunts_leaders_ ? 600'000 : 3 * kSecond), [this, &host] {
    if (!is_up(host) && !host.is_out) start(host);
  });
}

void World::trace(const std::string& text) {
  summary_.trace =
      digest_of(std::to_string(scheduler_.now_us()) + text + std::to_string(summary_.trace)).low;
  if (verbose_)
    std::printf("%10.3f ms  %s\n", static_cast<double>(scheduler_.now_us()) / 1000.0, text.c_str());
}

void World::run_until(std::int64_t when_us) {
  while (scheduler_.now_us() < when_us && scheduler_.step()) check_step();
}

void World::run_until_done(const bool& done, std::int64_t limit_us, const char* what) {
  const auto is_done = [&done] { return done; };
  if (!run_until_true(is_done, limit_us)) throw Violation(std::string("no progress: ") + what);
}

MultiDbCoordinator& World::coordinator_of(const Host& host) {
  return *coordinators_[embedded_
                            ? 0
                            : static_cast<std::size_t>(std::stoi(host.config.id.substr(1)) - 1)];
}

// Usually returns the coordinator in the leader's process, as if the client knew the leader. Always
// does so when all is calm.
MultiDbCoordinator& World::coordinator_for_client() {
  if (coordinators_.size() == 1) return *coordinators_.front();
  const bool informed = !disturbs_ || scheduler_.random.chance(600);
  const Host* host = informed ? leader() : nullptr;
  if (host != nullptr) return coordinator_of(*host);
  return *coordinators_[static_cast<std::size_t>(
      scheduler_.random.between(0, static_cast<std::int64_t>(coordinators_.size()) - 1))];
}

void World::run_with_faults() {
  clients_run_ = true;
  if (has_databases_) run_admin();
  // Faults may keep any database from being created, so most seeds begin with some.
  for (int i = 0; has_databases_ && i < 2; ++i) create_database();
  if (has_databases_ && scheduler_.random.chance(800)) run_until(scheduler_.now_us() + kSecond);
  disturbs_ = true;
  if (hunts_leaders_) roughen_network();
  const auto clients =
      static_cast<int>(scheduler_.random.between(2, hurried_clients_ > 0 ? 20 : 8));
  for (int client = 0; client < clients; ++client) run_client(client);
  later(scheduler_.random.between(0, kSecond), [this] { sabotage(); });
  if (has_databases_ && scheduler_.random.chance(800)) sabotage_databases();
  run_until(scheduler_.now_us() + scheduler_.random.between(4, hunts_leaders_ ? 20 : 12) * kSecond);
  calm_down();
}

void World::run_scenarios() {
  // Seeds with further databases spend their time on those, and leave out most of these.
  const auto run_some = [this](std::initializer_list<void (World::*)()> scenarios) {
    for (const auto scenario : scenarios) {
      if (!has_databases_ || scheduler_.random.chance(300)) (this->*scenario)();
    }
  };
  if (has_databases_) {
    // Nodes that are behind catch up.
    run_until(scheduler_.now_us() + 2 * kSecond);
    check_membership();
  }
  run_some({&World::check_transfer, &World::check_stranger, &World::check_cut_off_follower,
            &World::check_cut_off_leader});
  check_absence();
  if (has_databases_) check_loss_during_catch_up();
  if (scheduler_.random.chance(250)) check_old_copy();
  if (scheduler_.random.chance(250)) check_forgotten_acknowledgements();
  check_removal_from_two();
  clients_run_ = false;
  // Wait until the last requests have been answered.
  run_until(scheduler_.now_us() + 5 * kSecond);
  run_some({&World::check_failed_handover, &World::check_sleeping_leader,
            &World::check_overtaken_attempt});
  if (scheduler_.random.chance(200)) run_some({&World::check_stalled_leader});
  if (scheduler_.random.chance(250)) run_some({&World::check_deadly_request});
  if (has_lasting_fault_) check_lasting_fault();
}

Summary World::run() {
  for (auto& host : hosts_) {
    if (!host->is_out && !is_up(*host)) start(*host);
  }
  create_tables();
  reconcile();
  run_with_faults();
  check_progress();
  await_repairs();
  check_membership();
  run_scenarios();
  check_membership();
  check_restore();
  if (has_databases_ && scheduler_.random.chance(300)) check_compaction();
  if (has_databases_) write_to_each_database();
  check_copies();
  check_outcome();
  if (has_databases_) check_databases();
  if (has_databases_) check_cluster_state();
  if (scheduler_.random.chance(500)) {
    check_new_voter();
    // Its last writes, and the lookups of their keys, keep their coordinators alive until they end.
    run_until(scheduler_.now_us() + 3 * kSecond);
  }
  summary_.events = scheduler_.events_run();
  summary_.leaders = leaders_.size();
  return summary_;
}

}  // namespace quorate::sim
