#include "server/api/served_databases.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/util/random_number.hpp"
#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"

namespace quorate {
namespace {

constexpr std::chrono::milliseconds kSweepEvery{250};
constexpr std::chrono::seconds kForgetAfter{2};
constexpr std::string_view kExportMark = ".export-";

// A process that ended during an export has left its file. Only that of `main` is reused.
void remove_exports(const NodeConfig& node) {
  namespace fs = std::filesystem;
  if (node.log.empty() || node.database.empty()) return;
  std::error_code ignored;
  const fs::path file = fs::absolute(node.database, ignored);
  const std::string start = file.filename().string() + std::string(kExportMark);
  for (const fs::directory_entry& each : fs::directory_iterator(file.parent_path(), ignored)) {
    if (each.path().filename().string().starts_with(start)) fs::remove(each.path(), ignored);
  }
}

}  // namespace

ServedDatabases::ServedDatabases(RunningCluster& running, const ApiLimits& limits,
                                 ServerProcess& process, DatabaseActivities& activities,
                                 Equip equip)
    : running_(running),
      directory_(running.databases()),
      limits_(limits),
      process_(process),
      activities_(activities),
      equip_(std::move(equip)),
      transactions_(limits.core),
      main_(make({.name = std::string(kMainName)}, {std::shared_ptr<void>(), &running.database()},
                 nullptr)),
      uncounted_main_(Handle(), main_.get()) {
  main_->files = {.download_name = "quorate", .policy = kMainPolicy, .own_slots = 1};
  main_->deletion = std::stop_source(std::nostopstate);
  equip_(*main_);
  remove_exports(running.config().nodes.front());
  // The thread that has run a statement may hold locks that finding the name needs.
  activities.log_through([this](DatabaseId id, std::string line) {
    thread_.post([this, id, line = std::move(line)] { log(id, line); });
  });
}

ServedDatabases::~ServedDatabases() {
  stop();
}

Result<DatabaseDirectory*> ServedDatabases::directory() const {
  if (directory_ != nullptr) return directory_;
  return fail(ErrorCode::not_supported,
              "With this engine, a server has only the database main. Start one server for each "
              "PostgreSQL database.");
}

std::shared_ptr<ServedDatabase> ServedDatabases::make(const DatabaseInfo& info) {
  return make(info, directory_->database(info), directory_);
}

std::shared_ptr<ServedDatabase> ServedDatabases::make(const DatabaseInfo& info,
                                                      const std::shared_ptr<Database>& database,
                                                      DatabaseDirectory* directory) {
  const std::shared_ptr<DatabaseActivity> activity = activities_.of(info.id);
  const bool is_postgres = running_.config().engine == "postgres";
  return std::shared_ptr<ServedDatabase>(new ServedDatabase{
      .owned = {.database = database, .activity = activity},
      .name = info.name,
      .access = {.database = *database,
                 .dialect = is_postgres ? SqlDialect::postgres : SqlDialect::sqlite,
                 .limits = limits_.core,
                 .cluster = running_.cluster(),
                 .id = info.id},
      .entry = CatalogEntry(running_.cluster(), directory, info.id),
      .limits = limits_,
      .process = process_,
      .transactions = transactions_,
      .file = running_.config().nodes.front().database + database_suffix(kExportMark, info.id),
      .files = {.download_name = info.name},
      .activity = *activity,
      .deletion = std::stop_source()});
}

ServedDatabases::Handle ServedDatabases::serve(const DatabaseInfo& info) {
  if (info.id == kMainDatabase) return main();
  const Deadline now = std::chrono::steady_clock::now();
  const std::lock_guard lock(mutex_);
  auto found = entries_.find(info.id);
  if (found == entries_.end()) {
    std::shared_ptr<ServedDatabase> served = make(info);
    equip_(*served);
    found = entries_.emplace(info.id, Entry{.served = std::move(served), .used_at = now}).first;
    if (!std::exchange(is_sweeping_, true)) sweep_later();
  }
  found->second.used_at = now;
  return found->second.served;
}

ServedDatabases::Handle ServedDatabases::known(std::string_view name) {
  const std::optional<DatabaseInfo> info = directory_->known_database(name);
  return info ? serve(*info) : stand_in();
}

boost::asio::awaitable<Result<ServedDatabases::Handle>> ServedDatabases::look_up(
    std::string name, const RequestContext& context) {
  const Deadline deadline = deadline_after(limits_.core.default_timeout);
  const WriteOptions options{.deadline = deadline,
                             .context = {.id = context.id, .trace = context.trace}};
  const Result<DatabasePage> page =
      co_await await_call(*directory_, &DatabaseDirectory::list_databases, {.name = name}, options);
  if (!page) co_return fail(page);
  co_return page->databases.empty() ? stand_in() : serve(page->databases.front());
}

ServedDatabases::Handle ServedDatabases::stand_in() {
  const std::lock_guard lock(mutex_);
  if (!stand_in_) {
    stand_in_ = make({.id = random_number() | 1U});
    stand_in_->deletion.request_stop();
  }
  return stand_in_;
}

void ServedDatabases::note_deleted(DatabaseId id) {
  std::unique_lock lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end()) return;
  const Handle served = found->second.served;
  lock.unlock();
  served->deletion.request_stop();
}

std::vector<ServedDatabases::Handle> ServedDatabases::all() const {
  std::vector<Handle> all{main()};
  const std::lock_guard lock(mutex_);
  for (const auto& [id, entry] : entries_) all.push_back(entry.served);
  return all;
}

void ServedDatabases::stop() {
  activities_.log_through(nullptr);
  thread_.stop();
}

void ServedDatabases::sweep_later() {
  thread_.post_at(to_us(deadline_after(kSweepEvery)), [this] { sweep(); });
}

void ServedDatabases::sweep() {
  // Destroyed after the lock is released.
  std::vector<Handle> unused;
  std::vector<DatabaseId> doubtful;
  {
    const Deadline now = std::chrono::steady_clock::now();
    const std::lock_guard lock(mutex_);
    for (auto each = entries_.begin(); each != entries_.end();) {
      Entry& entry = each->second;
      // The count cannot rise from 1 without the lock.
      const bool is_held = entry.served.use_count() > 1;
      if (is_held) entry.used_at = now;
      if (is_held && !entry.served->is_deleted()) doubtful.push_back(each->first);
      const bool is_unused = now - entry.used_at >= kForgetAfter;
      if (is_unused) unused.push_back(std::move(entry.served));
      each = is_unused ? entries_.erase(each) : std::next(each);
    }
    is_sweeping_ = !entries_.empty();
    if (!is_sweeping_) return;
  }
  std::erase_if(doubtful,
                [this](DatabaseId id) { return directory_->known_database(id).has_value(); });
  ask_leader_about(std::move(doubtful));
}

// That this process does not know a database proves nothing: it may lag, or be a witness.
void ServedDatabases::ask_leader_about(std::vector<DatabaseId> ids) {
  if (ids.empty()) return sweep_later();
  const auto rest =
      ids.end() - static_cast<std::ptrdiff_t>(std::min(ids.size(), kMaxDatabasesInPage));
  std::vector<DatabaseId> asked(rest, ids.end());
  ids.erase(rest, ids.end());
  DatabaseFilter filter{.limit = kMaxDatabasesInPage, .ids = asked};
  auto done = [this, asked = std::move(asked),
               ids = std::move(ids)](Result<DatabasePage> page) mutable {
    if (!page) return sweep_later();
    for (const DatabaseInfo& present : page->databases) std::erase(asked, present.id);
    thread_.post([this, deleted = std::move(asked), left = std::move(ids)]() mutable {
      for (const DatabaseId id : deleted) note_deleted(id);
      ask_leader_about(std::move(left));
    });
  };
  directory_->list_databases(std::move(filter),
                             {.deadline = deadline_after(limits_.core.default_timeout)},
                             std::move(done));
}

void ServedDatabases::log(DatabaseId id, const std::string& line) const {
  const std::optional<DatabaseInfo> info = directory_->known_database(id);
  spdlog::warn("database {}: {}", info && !info->name.empty() ? info->name : database_id_text(id),
               line);
}

}  // namespace quorate
