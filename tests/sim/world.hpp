// A whole cluster in simulated time, with clients that write and read and a saboteur that injects
// faults, while the guarantees are checked throughout. The seed determines everything. The code
// under test is the real one: consensus core, driver, DbNode, CommitQueue, MultiDbCoordinator, and
// the files of log, catalog and snapshots. The engine is the memory engine. Odd seeds have further
// databases besides `main`.
#pragma once

#include <concepts>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "core/catalog/catalog.hpp"
#include "core/coordinator/coordinator.hpp"
#include "core/node/db_node.hpp"
#include "core/node/witness_node.hpp"
#include "tests/sim/ledger.hpp"
#include "tests/sim/memory_databases.hpp"
#include "tests/sim/network.hpp"
#include "tests/sim/scheduler.hpp"
#include "tests/sim/sim_engine.hpp"
#include "tests/sim/sim_log.hpp"
#include "tests/sim/state_ledger.hpp"

namespace quorate::sim {

// In microseconds.
inline constexpr std::int64_t kSecond = 1'000'000;
inline constexpr std::int64_t kDay = 86'400 * kSecond;

// A guarantee that did not hold.
struct Violation : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Counts what has happened to the databases besides `main`.
struct DatabaseCounts {
  std::uint64_t created = 0;
  std::uint64_t forked = 0;
  std::uint64_t dropped = 0;
  // Writes that were applied, and that a size limit has refused.
  std::uint64_t writes = 0;
  std::uint64_t full = 0;
  // Replicas that were opened, that installed a snapshot or a base, that were damaged, and that
  // were quarantined.
  std::uint64_t opened = 0;
  std::uint64_t snapshots = 0;
  std::uint64_t damaged = 0;
  std::uint64_t quarantines = 0;
  std::uint64_t damaged_catalogs = 0;
};

struct Summary {
  std::uint64_t events = 0;
  std::uint64_t applied = 0;
  std::uint64_t not_applied = 0;
  std::uint64_t unknown = 0;
  std::uint64_t reads = 0;
  // Number of times that a waiting batch was extended.
  std::uint64_t extensions = 0;
  DraftCounts drafts;
  // Number of starts with parts of the engine at different positions.
  std::uint64_t replays = 0;
  std::uint64_t leaders = 0;
  std::uint64_t crashes = 0;
  std::uint64_t quarantines = 0;
  // Number of snapshots installed.
  std::uint64_t snapshots = 0;
  // Number of leadership transfers and removals of members.
  std::uint64_t changes = 0;
  std::uint64_t wipes = 0;
  std::uint64_t restores = 0;
  // Number of disks that went back in time, and of leaders that a request stalled or killed.
  std::uint64_t put_back = 0;
  std::uint64_t victims = 0;
  DatabaseCounts databases;
  // Hash over the whole run. Equal for equal seeds.
  std::uint64_t trace = 0;
};

class World {
 public:
  World(std::uint64_t seed, std::optional<Rule> broken, bool verbose);
  ~World();

  // Throws Violation.
  Summary run();

 private:
  // What was done to a replica or a catalog, until it is repaired.
  struct Damage {
    // How far it had come.
    Index lost_index = 0;
    // It can be opened, but not be changed or copied.
    bool has_wrong_pages = false;
  };
  struct Host {
    explicit Host(Random& random) : files(random) {}
    NodeConfig config;
    std::int64_t wall_offset_us = 0;
    std::shared_ptr<MemoryDisk> disk = std::make_shared<MemoryDisk>();
    MemoryDatabases databases;
    // By database. That of the catalog, or of all files, is listed under `main`.
    std::map<DatabaseId, Damage> damage;
    // Databases whose replica here was ever damaged.
    std::set<DatabaseId> was_damaged;
    // The database whose files give I/O errors; `main` for none.
    DatabaseId failing = kMainDatabase;
    // Stores the log, the catalog and the snapshots.
    SimDisk files;
    ExpectedLog log;
    bool is_witness = false;
    // Settings may differ between nodes.
    CoreLimits limits;
    Timing timing;
    // Not a member. Has no files and joins when asked to.
    bool is_out = false;
    // Trying to join.
    bool joins = false;
    // The content is not trusted and is being repaired.
    bool repairs = false;
    // While the host is up, one of `node` and `witness` is set.
    std::unique_ptr<DbNode> node;
    std::unique_ptr<WitnessNode> witness;
    std::unique_ptr<SimExecutor> consensus;
    std::unique_ptr<SimExecutor> writer;
    std::unique_ptr<SimExecutor> readers;
    std::unique_ptr<SimExecutor> lanes;
    std::unique_ptr<SimExecutor> lane_timers;
    // The next changes that it applies are stored with a wrong row.
    bool corrupts = false;
    // Ids of the transactions that each of its engines holds.
    std::map<DatabaseId, std::vector<std::string>> transactions;
    bool crash_scheduled = false;
    // Its writer thread computes without a pause.
    bool spins = false;
    // To be struck as soon as it has applied something as leader.
    bool strikes_on_apply = false;
    // Last values checked in the node's current run.
    Index checked_applied = 0;
    Index checked_commit = 0;
    Term checked_leader_term = 0;
    std::uint64_t checked_views = 0;

    ConsensusDriver::View view() const {
      return node ? node->consensus_view() : witness->consensus_view();
    }
    std::uint64_t views_published() const {
      return node ? node->views_published() : witness->views_published();
    }
    // Stops the whole process until then.
    void pause_until(std::int64_t when_us) const {
      for (const auto* executor : {&consensus, &writer, &lanes, &lane_timers}) {
        if (*executor) (*executor)->block_until(when_us);
      }
    }
    // Returns null if it has no replica of that database.
    MemoryDisk::Version content_of(DatabaseId id) const;
    bool is_open(DatabaseId id) const;
    void put_database(DatabaseId id, MemoryDisk::Version content);
  };
  struct Write {
    std::int64_t key = 0;
    Ledger* ledger = nullptr;
    // Without its id, which is different for each request.
    Transaction transaction;
    // Id and expected version of the register that it changes.
    std::optional<std::pair<std::int64_t, std::int64_t>> expected = {};
    // When it was made: World::settings_index_, and whether its database was known to be deleted.
    Index settings_index = 0;
    bool is_too_late = false;
    int sent = 0;
    int answered = 0;
    // Combined outcome of all responses: applied if any was, else unknown if any was.
    std::optional<Outcome> outcome = {};
    // Its latest attempt was sent after all others had been answered, and was told not_applied.
    // Attempts that overlap say nothing about each other: either may reach the leader first.
    bool is_refused = false;
    // Log index at which it was applied.
    Index index = 0;
    // Counter value that it returned when it was applied.
    std::int64_t value = 0;
  };

  // world.cpp
  void settle_settings();
  void run_with_faults();
  void run_scenarios();
  void start(Host& host);
  MainFiles main_files_of(Host& host);
  void start_witness(Host& host, std::unique_ptr<SimLogStore> log);
  void on_down(const NodeId& id, NodeState state, const Error& why);
  std::unique_ptr<SimLogStore> open_log(Host& host);
  void close(Host& host);
  void start_later(Host& host);
  void crash(Host& host, bool restarts);
  // `lent` is the file of the snapshot that it lends.
  std::unique_ptr<SimEngine> open_engine(Host& host, DatabaseId id,
                                         std::shared_ptr<MemoryDisk> content,
                                         const std::filesystem::path& lent);
  void see_prepare(Host& host, DatabaseId id, const Batch& batch);
  void see_held(Host& host, DatabaseId id, const Batch& batch);
  bool see_extension(Host& host, DatabaseId id, const Batch& more);
  void see_changes(Host& host, DatabaseId id, std::string_view changes);
  void see_apply(Host& host, DatabaseId id, std::string_view changes);
  void run_until(std::int64_t when_us);
  // Returns false if the condition does not become true within `limit_us`.
  bool run_until_true(std::predicate auto condition, std::int64_t limit_us) {
    const std::int64_t end = scheduler_.now_us() + limit_us;
    while (!condition() && scheduler_.now_us() < end && scheduler_.step()) check_step();
    return condition();
  }
  void run_until_done(const bool& done, std::int64_t limit_us, const char* what);
  // Waits for a response from the core, which enforces its own deadline.
  template <typename Answer>
  void await(const std::optional<Answer>& answer) {
    if (!run_until_true([&answer] { return answer.has_value(); }, 20'000'000))
      throw Violation("no progress: a request is never answered although all is calm");
  }
  MultiDbCoordinator& coordinator_of(const Host& host);
  MultiDbCoordinator& coordinator_for_client();
  std::shared_ptr<Database> way_to(const Ledger& ledger) {
    return coordinator_for_client().database(ledger.info);
  }
  bool is_up(const Host& host) const { return host.node != nullptr || host.witness != nullptr; }
  void trace(const std::string& text);

  // clients.cpp
  static Transaction tables_of(const Ledger& ledger);
  void create_tables();
  void run_client(int client);
  void write_once(int client, Ledger& ledger);
  void write_interactively(int client, Ledger& ledger);
  // A transaction that holds the write lock. See lock_holders.cpp.
  struct LockHolder;
  void write_in_steps(int client, Ledger& ledger);
  void send_step(const std::shared_ptr<LockHolder>& holder, bool replays);
  void fail_step(const std::shared_ptr<LockHolder>& holder, bool replays);
  void commit_step(const std::shared_ptr<LockHolder>& holder, bool replays);
  Write& new_write(Ledger& ledger, bool changes_register);
  void send_write(Write& write, std::function<void()> then);
  // Without `patience_us`, the deadline is random.
  void send_write_to(MultiDbCoordinator& coordinator, Write& write, std::function<void()> then,
                     std::int64_t patience_us = 0);
  void see_answer(Write& write, const Result<WriteReceipt>& receipt);
  void see_applied(Write& write, const WriteReceipt& receipt);
  void ask_for_key(Write& write);
  void read_once(int client, Ledger& ledger);
  void read_from(MultiDbCoordinator& coordinator, Ledger& ledger, ReadConsistency consistency,
                 const NodeId& node, std::function<void()> then);
  void acknowledge(Ledger& ledger, std::int64_t value);
  std::int64_t least_to_read(Ledger& ledger, ReadConsistency consistency);
  void later(std::int64_t delay_us, Task task) {
    executor_.post_at(scheduler_.now_us() + delay_us, std::move(task));
  }

  // sequences.cpp
  struct Sequence;
  void write_sequence(int client, Ledger& ledger);
  void write_next(const std::shared_ptr<Sequence>& sequence);

  // refusals.cpp
  std::int64_t register_version(Ledger& ledger, std::int64_t id);
  void check_refusal_at(const Write& write, Index committed);
  void check_refusal(const Write& write, std::int64_t version_before, const Error& error);
  void question(Host& former);
  void question_again(Host& former);
  void check_sleeping_leader();
  void check_overtaken_attempt();
  void check_stalled_leader();
  std::int64_t longest_election_timeout_us() const;

  // restores.cpp
  void check_restore();
  void create_table_in_calm(Ledger& ledger, const std::string& name);
  void check_not_marked(Ledger& ledger);
  Result<std::uint64_t> send_restore(Ledger& ledger, const std::string& file, const RestoreEnd& end,
                                     bool may_strike);
  Result<std::uint64_t> send_restore(Ledger& ledger, const RestoreRecord& record);

  // tenants.cpp
  struct Fork;
  // Returns words that name the database in a message; none for `main`.
  static std::string in(const Ledger& ledger);
  Ledger& any_ledger();
  Ledger& pick_ledger(const std::function<bool(const Ledger&)>& matches);
  Ledger& new_ledger();
  WriteOptions operator_options();
  void run_operator();
  void change_catalog(const CatalogChange& change,
                      std::function<void(const Result<DatabaseInfo>&)> done, int tries = 1,
                      bool is_in_doubt = false);
  void settle(Ledger& ledger);
  void create_database();
  void fill_database(Ledger& ledger, int tries);
  void fork_database();
  void send_base(const std::shared_ptr<Fork>& fork);
  void drop_database();
  void lift_limit();
  void list_databases();
  void compare_database();
  void switch_mode();

  // tenant_faults.cpp
  class Store;
  std::shared_ptr<DatabaseStore> open_store(Host& host);
  std::optional<Error> fault_in(Host& host, DatabaseId id, std::string_view operation);
  void on_database_down(const NodeId& node, DatabaseId id, NodeState state, const Error& why);
  void choose_database_faults();
  std::int64_t lane_delay_us();
  bool can_continue(Host& host, DatabaseId id) const;
  bool keeps_all_log() const;
  bool can_spare_database(const Host& host, DatabaseId id);
  void sabotage_databases();
  void fail_replica();
  void damage_database();
  void damage_catalog();
  static bool has_all(const Host& host);
  void note_repairs();
  void await_repairs();

  // tenant_checks.cpp
  void follow_log(const Host& host, Index commit);
  bool is_applied_somewhere(const Ledger& ledger) const;
  void see_naming(Ledger& ledger, const Result<DatabaseInfo>& info);
  void check_list(const std::map<DatabaseId, Ledger>& before, const DatabasePage& page);
  void check_failure(const Ledger& ledger, const Error& error);
  void check_receipt(const Write& write, const WriteReceipt& receipt);
  void check_compaction();
  void write_to_each_database();
  std::string left_to_do(Host& host);
  void check_databases();
  void check_replica(const Host& host, const Ledger& ledger);

  // cluster_state.cpp
  void choose_cluster_state();
  void run_admin();
  void change_users(MultiDbCoordinator& coordinator, Accounts accounts);
  void change_setting();
  void check_logins(const Host& host) const;
  void check_state(const Accounts& accounts, const ClusterSettings& settings,
                   const std::string& where) const;
  void check_cluster_state();

  // members.cpp
  Membership first_membership() const;
  const Membership* committed_membership();
  bool is_being_removed(const NodeId& id);
  void reconcile();
  void wipe(Host& host);
  void join(Host& host);
  void begin(Host& host);
  void disturb_membership();
  bool is_whole();
  bool has_all_members();
  bool is_data_member(const Host& host);
  bool can_spare(const Host& lost);
  void check_stranger();

  // new_voter.cpp
  void check_new_voter();

  // absences.cpp
  void expect_writes(const char* when);
  void check_absence();
  void check_loss_during_catch_up();
  void check_removal_from_two();
  void check_failed_handover();

  // lasting_faults.cpp
  bool is_served_through(const Host& entrance);
  ClusterStatus status_at(const Host& entrance);
  void check_service(const Host& entrance, bool has_majority);
  void check_safe_to_stop(Host& stopped, const Host& entrance);
  void check_lasting_fault();

  // old_copies.cpp
  struct OldCopy;
  static std::shared_ptr<OldCopy> copy_of(const Host& host);
  bool may_forget(const Host& host, const OldCopy& copy);
  void put_back(Host& host, const OldCopy& copy);
  void put_back_one();
  Host* any_follower(const Host* except = nullptr);
  void expect_to_catch_up(const Host& host, Index index);
  void check_old_copy();
  void check_forgotten_acknowledgements();

  // deadly_requests.cpp
  // What happens to the leader that runs a certain transaction.
  struct Harm {
    // hanging_disk happens once, and is not the transaction's fault.
    enum class Kind { hanging_disk, endless_loop, crash, killed_for_memory } kind = Kind::crash;
    std::string transaction;
    // Its process forwards the transaction.
    const Host* sender = nullptr;
    int victims = 0;
  };
  void see_run(Host& host, const Transaction& transaction);
  void hold_writer(Host& host, std::int64_t time_us);
  void check_deadly_request();

  // saboteur.cpp
  void choose_faults();
  void sabotage();
  Host& any_host();
  void crash_some();
  void cut_power();
  void spoil_log();
  void partition();
  void heal();
  void disturb_network();
  void roughen_network();
  void break_log_write();
  void delay_answers();
  void delay_answers_more(const NodeId& id, std::int64_t by_us, std::int64_t steps_left);
  void jump_clock();
  void pause_one();
  void fill_disk();
  void corrupt_one();
  std::string guess_snapshot(const std::filesystem::path& lent, std::uint64_t offset,
                             std::size_t bytes);
  void hunt(Host& leader);
  void strike(Host& leader);
  void calm_down();

  // checks.cpp
  void check_step();
  void check_vote(const Message& message);
  void check_view(Host& host);
  void check_leader(Host& host, Term term);
  void check_applied(Host& host);
  void check_read(const Ledger& ledger, std::int64_t value, std::int64_t floor, const char* kind);
  void check_prepared_everywhere(const WriteReceipt& receipt);
  void check_progress();
  void check_cut_off_follower();
  void check_cut_off_leader();
  void check_membership();
  void check_copies();
  static bool has_wrong_row(const Host& host);
  std::string state_of_hosts();
  void check_transfer();
  void check_outcome();
  void check_journal(const Host& host, const Ledger& ledger);
  Host* leader();
  void isolate(Host& host);

  Scheduler scheduler_;
  const std::int64_t no_offset_ = 0;
  // The world's own executor, for clients, network and coordinators. Never crashes.
  SimExecutor executor_;
  Network network_;
  std::optional<Rule> broken_;
  bool verbose_;
  // Whether there are further databases besides `main`.
  bool has_databases_;
  bool has_lasting_fault_;
  std::vector<std::unique_ptr<Host>> hosts_;
  // One for all hosts, or one per host.
  std::vector<std::unique_ptr<MultiDbCoordinator>> coordinators_;
  CoreLimits limits_;
  Timing timing_;
  std::size_t part_bytes_ = 4UL * 1024 * 1024;
  // Whether every new leader is struck soon after its election.
  bool hunts_leaders_ = false;
  // Each fault is listed as often as its weight.
  std::vector<void (World::*)()> faults_;
  std::int64_t removal_possible_until_us_ = 0;
  std::int64_t most_us_between_faults_ = 1'200'000;
  std::int64_t calm_delay_us_ = 2'000;
  // Maximum pause of a client while all is calm.
  std::int64_t calm_pause_us_ = 120'000;
  // Number of short pauses per thousand pauses of a client.
  int hurried_clients_ = 0;
  // Of a thousand writes, so many take the write lock.
  int lock_share_ = 60;
  // Number of writes per thousand whose deadline may be only milliseconds away.
  int impatient_clients_ = 20;
  bool embedded_ = true;
  bool degrades_ = false;
  ConsistencyMode first_mode_ = ConsistencyMode::quorum;
  bool disturbs_ = false;
  // Since when nothing disturbs any more.
  std::int64_t calm_since_us_ = 0;
  // When the last pause of a node ends.
  std::int64_t paused_until_us_ = 0;
  bool has_corrupted_ = false;
  std::optional<Harm> harm_;
  bool clients_run_ = false;
  int slow_disk_per_thousand_ = 0;
  int slow_lanes_per_thousand_ = 0;
  // Number of names that databases may have.
  std::int64_t names_ = 1;
  // Number of snapshot chunks that will still be sent with a wrong byte, even when all is calm.
  std::int64_t misreads_left_ = 0;

  // What has been observed, for the checks. Leaders are listed by term.
  std::map<Term, NodeId> leaders_;
  // Positions of committed entries, by index.
  std::vector<Position> decided_;
  // Content digests, by index.
  std::map<Index, Digest> digests_;
  // Committed memberships, by the index of their log entry.
  std::map<Index, Membership> memberships_;
  // Writes, by key.
  std::map<std::int64_t, Write> writes_;
  // Nodes that have prepared a transaction, by transaction id.
  std::map<std::string, std::set<NodeId>> prepared_;
  // Ids of the transactions that made a set of changes, by the digest of the changes.
  std::map<Digest, std::vector<std::string>> changed_by_;
  std::int64_t next_step_ = 0;
  std::int64_t next_key_ = 1;
  // Of every database that an operator has asked for, and of `main`.
  std::map<DatabaseId, Ledger> ledgers_;
  Ledger& main_ = ledgers_[kMainDatabase];
  // With further databases: the catalog as of the last entry that is known to be committed, and the
  // modes and memberships up to there, by the index of their entry.
  Catalog catalog_;
  std::map<Index, ConsistencyMode> logged_modes_;
  std::map<Index, Membership> logged_members_;
  // The last change of the mode or the members that a client has been told of.
  Index settings_index_ = 0;
  StateLedger state_;
  Summary summary_;
};

}  // namespace quorate::sim
