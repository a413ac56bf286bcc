// The files of the databases besides `main`, and what goes wrong with them. At most one replica of
// a database is damaged at a time.
#include <algorithm>
#include <utility>

#include "core/catalog/catalog_file.hpp"
#include "core/catalog/database_meta.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr const char* kDatabasesDirectory = "databases";
constexpr const char* kCatalogFile = "databases/catalog";

}  // namespace

class World::Store final : public MemoryDatabaseStore {
 public:
  Store(World& world, Host& host)
      : MemoryDatabaseStore(host.databases, host.files, kDatabasesDirectory),
        world_(world),
        host_(host) {}

  Result<OpenedDatabase> open(DatabaseId id) override {
    check_closed(id, "opens");
    ++world_.summary_.databases.opened;
    return MemoryDatabaseStore::open(id);
  }
  Result<void> set_aside(DatabaseId id) override {
    check_closed(id, "sets aside");
    if (const auto damage = host_.damage.find(id); damage != host_.damage.end())
      damage->second.has_wrong_pages = false;
    return MemoryDatabaseStore::set_aside(id);
  }
  Result<void> remove(DatabaseId id) override {
    check_closed(id, "removes");
    if (const Ledger& ledger = world_.ledgers_.at(id); ledger.is_named && !ledger.may_be_dropped)
      throw Violation(host_.config.id + " removes the files" + in(ledger));
    return MemoryDatabaseStore::remove(id);
  }

 private:
  void check_closed(DatabaseId id, const std::string& what) {
    const std::string event = host_.config.id + " " + what + " " + database_id_text(id);
    world_.trace(event);
    if (host_.is_open(id)) throw Violation(event + ", which is open");
  }

  std::unique_ptr<ReplicatedEngine> open_engine(
      DatabaseId id, const std::shared_ptr<MemoryDisk>& content) override {
    content->fault = [&world = world_, &host = host_, id](std::string_view operation) {
      return world.fault_in(host, id, operation);
    };
    const auto path = std::filesystem::path(kDatabasesDirectory) / (database_id_text(id) + ".lent");
    return world_.open_engine(host_, id, content, path);
  }

  World& world_;
  Host& host_;
};

MemoryDisk::Version World::Host::content_of(DatabaseId id) const {
  if (id == kMainDatabase) return disk->current();
  const MemoryDisk::Version content = databases.content_of(id);
  const bool is_own = content && content->meta &&
                      content->meta->cluster_id == identity_of_database("simulated", id);
  return is_own ? content : nullptr;
}

bool World::Host::is_open(DatabaseId id) const {
  const auto found = databases.disks.find(id);
  return found != databases.disks.end() && found->second.use_count() > 1;
}

void World::Host::put_database(DatabaseId id, MemoryDisk::Version content) {
  databases.disks[id] = std::make_shared<MemoryDisk>();
  databases.disks[id]->replace(std::move(content));
}

std::shared_ptr<DatabaseStore> World::open_store(Host& host) {
  return std::make_shared<Store>(*this, host);
}

// All databases of a host share its full disk.
std::optional<Error> World::fault_in(Host& host, DatabaseId id, std::string_view operation) {
  if (operation == "restore") trace(host.config.id + " installs a snapshot" + in(ledgers_.at(id)));
  if (operation == "restore") ++summary_.databases.snapshots;
  const auto damage = host.damage.find(id);
  if (damage != host.damage.end() && damage->second.has_wrong_pages) {
    if (operation == "restore") damage->second.has_wrong_pages = false;
    if (operation == "prepare" || operation == "commit" || operation == "snapshot")
      return Error{.code = ErrorCode::quarantined, .message = "simulated: a page is wrong"};
  }
  if (host.failing == id && scheduler_.random.chance(500))
    return Error{.code = ErrorCode::io_error, .message = "simulated I/O error"};
  return host.disk->fault ? host.disk->fault(operation) : std::nullopt;
}

void World::on_database_down(const NodeId& node, DatabaseId id, NodeState state, const Error& why) {
  const std::string event = node + " closes its replica" + in(ledgers_.at(id)) + ": " + why.message;
  trace(event);
  if (state != NodeState::quarantined || id == kMainDatabase) return;
  ++summary_.databases.quarantines;
  const Host& host =
      **std::ranges::find(hosts_, node, [](const auto& one) { return one->config.id; });
  // A node removes the files of a deleted database before its stored catalog says so. One that has
  // fetched a catalog or a snapshot may have missed the first parts of a batch or a base.
  const bool has_missed_parts = why.message.contains("first parts of its batch are not in") ||
                                why.message.contains("file that this node has not received");
  if (!host.was_damaged.contains(id) && !catalog_.was_dropped(id) && !has_missed_parts)
    throw Violation("without any damage, " + event);
}

bool World::has_all(const Host& host) {
  return host.node->catalog().is_known() && host.node->counts().lacking_databases == 0;
}

void World::choose_database_faults() {
  Random& random = scheduler_.random;
  // Most faults keep every database from being used, so some seeds have few of them.
  if (random.chance(500)) most_us_between_faults_ = 2 * kSecond;
  if (random.chance(500)) network_.duplicate_per_thousand = 100;
  timing_.restart_delay = std::chrono::milliseconds(random.between(1, 200));
  timing_.max_restart_delay = 4 * timing_.restart_delay;
  // Lanes then read many of their entries back from the log.
  if (random.chance(300))
    limits_.flush_bytes = static_cast<std::size_t>(random.between(200, 2'000));
  names_ = random.between(2, 6);
  slow_lanes_per_thousand_ = random.chance(500) ? 0 : static_cast<int>(random.between(1, 30));
  limits_.open_databases = static_cast<std::size_t>(random.between(1, 4));
  timing_.close_after =
      std::chrono::milliseconds(random.between(1, random.chance(500) ? 50 : 1'000));
}

void World::sabotage_databases() {
  if (!disturbs_) return;
  const std::int64_t choice = scheduler_.random.between(0, 9);
  choice == 0 ? damage_catalog() : choice < 4 ? fail_replica() : damage_database();
  later(scheduler_.random.between(0, kSecond), [this] { sabotage_databases(); });
}

// The files of one database cannot be written for a moment, often on the leader.
void World::fail_replica() {
  Host* const head = leader();
  Host& host = head != nullptr && scheduler_.random.chance(500) ? *head : any_host();
  host.failing = any_ledger().info.id;
  later(scheduler_.random.between(0, 300'000), [&host] { host.failing = kMainDatabase; });
}

// In each seed with slow lanes, some task of one database is held up while the others run.
std::int64_t World::lane_delay_us() {
  Random& random = scheduler_.random;
  if (disturbs_ && random.chance(slow_lanes_per_thousand_)) return random.between(0, 400'000);
  return random.chance(5) ? random.between(0, 20'000) : random.between(0, 100);
}

// Whether the host's own log continues its replica. After a snapshot or a fetched catalog, an older
// replica is of no use, nor is one that has missed the first parts of a batch.
bool World::can_continue(Host& host, DatabaseId id) const {
  if (host.damage.contains(kMainDatabase)) return false;
  const auto stored = read_catalog_file(host.files, kCatalogFile);
  if (!stored) return false;
  if (!*stored) return host.log.base.index == 0;
  const Catalog& catalog = (*stored)->catalog;
  const DatabaseRecord* record = catalog.find(id);
  const Index applied = host.content_of(id)->meta->applied.index;
  const std::set<Index>& parts = ledgers_.at(id).unfinished_parts;
  return catalog.position().index >= host.log.base.index &&
         (record == nullptr || applied >= record->last.index) &&
         std::ranges::none_of(
             parts, [&](Index part) { return part > applied && part <= catalog.position().index; });
}

// Whether no node has to catch up by a snapshot, however long it is away.
bool World::keeps_all_log() const {
  if (std::ranges::any_of(hosts_, &Host::is_witness))
    return limits_.witness_retain_bytes == CoreLimits{}.witness_retain_bytes;
  return std::ranges::all_of(hosts_, [](const auto& host) {
    return host->limits.log_retain_bytes == CoreLimits{}.log_retain_bytes;
  });
}

// Whether all other data nodes have a sound replica, and one of them can supply all that this
// host's has.
bool World::can_spare_database(const Host& host, DatabaseId id) {
  const MemoryDisk::Version own = host.content_of(id);
  if (own == nullptr || !has_all_members() || host.is_out) return false;
  bool has_source = false;
  for (const auto& each : hosts_) {
    if (!is_data_member(*each)) continue;
    if (each->damage.contains(id) || each->content_of(id) == nullptr) return false;
    if (each.get() == &host || !can_continue(*each, id)) continue;
    has_source |= keeps_all_log() || each->content_of(id)->meta->applied >= own->meta->applied;
  }
  return has_source && can_spare(host);
}

void World::damage_database() {
  Host& host = any_host();
  const DatabaseId id = any_ledger().info.id;
  if (id == kMainDatabase || !can_spare_database(host, id)) return;
  const MemoryDisk::Version older = host.content_of(id);
  later(scheduler_.random.between(0, kSecond / 2), [this, &host, id, older] {
    if (!disturbs_ || host.crash_scheduled || !can_spare_database(host, id)) return;
    const MemoryDisk::Version foreign = host.content_of(any_ledger().info.id);
    Damage& damage = host.damage[id] = {.lost_index = host.content_of(id)->meta->applied.index};
    host.was_damaged.insert(id);
    ++summary_.databases.damaged;
    const std::int64_t kind = scheduler_.random.between(0, 4);
    trace("damage " + std::to_string(kind) + " on " + host.config.id + in(ledgers_.at(id)));
    damage.has_wrong_pages = kind == 0;
    if (damage.has_wrong_pages) return;
    if (host.is_open(id)) crash(host, true);
    host.databases.disks.erase(id);
    if (kind == 1) host.databases.damaged.insert(id);
    if (kind == 2) host.put_database(id, older);
    if (kind == 3 && foreign != nullptr) host.put_database(id, foreign);
  });
}

// Another data node must be able to supply the catalog.
void World::damage_catalog() {
  Host& host = any_host();
  const auto is_source = [&](const auto& other) {
    return other.get() != &host && is_data_member(*other);
  };
  if (!host.node || host.crash_scheduled || !is_whole() || !can_spare(host) ||
      std::ranges::none_of(hosts_, is_source))
    return;
  crash(host, true);
  const std::uint64_t size = host.files.size_of(kCatalogFile).value_or(0);
  if (size == 0) return;
  trace("the catalog of " + host.config.id + " is damaged");
  ++summary_.databases.damaged_catalogs;
  host.damage[kMainDatabase] = {.lost_index = host.log.last_index()};
  if (scheduler_.random.chance(500))
    return host.files.spoil(kCatalogFile, scheduler_.random.next() % size);
  if (!host.files.remove(kCatalogFile) || !host.files.sync_directory(kDatabasesDirectory))
    throw Violation("the catalog cannot be removed");
}

// Forgets the damage that is repaired, or has been deleted with its database.
void World::note_repairs() {
  for (auto& host : hosts_) {
    std::erase_if(host->damage, [&](const auto& each) {
      const auto& [id, damage] = each;
      if (id == kMainDatabase)
        return host->node && host->node->applied_index() >= damage.lost_index && has_all(*host);
      const MemoryDisk::Version content = host->content_of(id);
      return catalog_.was_dropped(id) || (!damage.has_wrong_pages && content != nullptr &&
                                          content->meta->applied.index >= damage.lost_index);
    });
  }
}

// A node may notice the damage of a closed database only when that is used.
void World::await_repairs() {
  for (int attempt = 0; attempt < 30; ++attempt) {
    note_repairs();
    std::set<DatabaseId> damaged;
    for (const auto& host : hosts_) {
      for (const auto& [id, damage] : host->damage) damaged.insert(id);
    }
    if (damaged.empty()) return;
    damaged.erase(kMainDatabase);
    for (const DatabaseId id : damaged) {
      coordinator_for_client().verify(id, {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
                                      [](const Result<VerifyReport>&) {});
    }
    run_until(scheduler_.now_us() + kSecond);
  }
  throw Violation("a database is not repaired although all is calm: " + state_of_hosts());
}

}  // namespace quorate::sim
