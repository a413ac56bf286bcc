#include "server/api/admin/database_creation.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/digest.hpp"
#include "base/util/random_number.hpp"
#include "core/catalog/catalog.hpp"
#include "protocol/volumes/fork_name.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/http/await_result.hpp"
#include "server/http/problem.hpp"
#include "server/settings/settings_service.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// With an Idempotency-Key, these bits of the new id come from the request, so a retry on any node
// recognizes its database. The others stay random: attempts may overlap, or have been dropped.
constexpr DatabaseId kKeyedIdBits = 0xFFFF'FFFF'0000'0000;

class DatabaseCreation {
 public:
  DatabaseCreation(const ClusterServices& services, const HttpRequest& request, NewDatabase wanted,
                   const std::optional<std::string>& key)
      : services_(services), request_(request), wanted_(std::move(wanted)), has_key_(key) {
    if (!key) return;
    const std::string what = request.upload == nullptr ? request.body : "a file";
    const Digest mark = digest_of(request.context.account() + '\n' + *key + '\n' + wanted_.name +
                                  '\n' + std::to_string(wanted_.max_bytes) + '\n' + what);
    id_ = (mark.low & kKeyedIdBits) | (id_ & ~kKeyedIdBits);
  }

  awaitable<Result<DatabaseInfo>> run() {
    const bool is_empty = request_.upload == nullptr && wanted_.from.empty();
    Result<DatabaseInfo> created;
    if (is_empty)
      created = co_await create(wanted_.name);
    else
      created = co_await create_from_base();
    if (created || !has_key_ || created.error().reason != ErrorReason::database_exists)
      co_return created;
    Result<DatabaseInfo> present = co_await find_in_catalog(services_, request_, wanted_.name);
    if (!present) {
      const bool is_deleted = present.error().reason == ErrorReason::unknown_database;
      co_return is_deleted ? created : present;
    }
    const bool is_own = ((present->id ^ id_) & kKeyedIdBits) == 0;
    co_return is_own ? present : created;
  }

 private:
  awaitable<Result<DatabaseInfo>> create(std::string name, bool is_volume = false) {
    return change_catalog(services_, request_,
                          {.id = id_,
                           .name = std::move(name),
                           .max_bytes = wanted_.max_bytes,
                           .is_volume = is_volume ? std::optional(true) : std::nullopt});
  }

  awaitable<Result<DatabaseInfo>> create_from_base() {
    if (auto free = co_await check_name_is_free(); !free) co_return fail(free);
    const PendingBase::Target target{.max_bytes = wanted_.max_bytes};
    Result<PendingBase> base = co_await PendingBase::for_creation(
        services_.process, request_, target, deadline_after(services_.limits.core.default_timeout));
    if (!base) co_return fail(base);
    if (auto made = co_await make_base(*base); !made) co_return fail(made);
    Result<DatabaseInfo> created = co_await create("", base->is_volume());
    if (created)
      created = co_await fill_and_name(*created, *base);
    else
      created.error().outcome = Outcome::not_applied;
    if (created) co_return created;
    // It stays if it has got its name after all. If this fails, the leader discards it later.
    CatalogChange discard{.kind = CatalogChange::Kind::discard, .id = id_};
    [[maybe_unused]] const Result<DatabaseInfo> dropped =
        co_await change_catalog(services_, request_, std::move(discard));
    co_return created;
  }

  awaitable<Result<void>> check_name_is_free() {
    const Result<DatabaseInfo> present =
        co_await find_in_catalog(services_, request_, wanted_.name);
    if (present) {
      co_return fail(ErrorCode::precondition_failed, ErrorReason::database_exists,
                     "The database " + wanted_.name + " exists already.");
    }
    if (present.error().reason != ErrorReason::unknown_database) co_return fail(present);
    co_return Result<void>();
  }

  // The one place that knows where the data of a new database comes from.
  awaitable<Result<void>> make_base(PendingBase& base) {
    if (wanted_.from.empty()) co_return co_await base.receive();
    if (wanted_.at) co_return co_await copy_from_backup(base);
    const Result<DatabaseInfo> info = co_await find_in_catalog(services_, request_, wanted_.from);
    if (!info) co_return fail(info);
    if (auto possible = co_await check_has_copies(services_); !possible) co_return possible;
    const ServedDatabases::Handle source = services_.databases.serve(*info);
    co_return co_await base.copy(source->access);
  }

  awaitable<Result<void>> copy_from_backup(PendingBase& base) {
    std::optional<PendingBase::Writer> write =
        writer_of_past(services_, {.name = wanted_.from, .moment = *wanted_.at});
    if (write) co_return co_await base.make(std::move(*write));
    co_return fail(ErrorCode::malformed_request,
                   "\"at\" requires a continuous backup, which is not set up, or is paused. "
                   "`quorate config set backup-to DIR` starts it.");
  }

  awaitable<Result<DatabaseInfo>> fill_and_name(const DatabaseInfo& unnamed, PendingBase& base) {
    const std::shared_ptr<Database> database =
        (*services_.databases.directory())->database(unnamed);
    const DatabaseAccess access{.database = *database,
                                .limits = services_.limits.core,
                                .cluster = services_.process.cluster,
                                .id = id_};
    Result<std::uint64_t> index = co_await base.send(access);
    if (!index) {
      // Whatever it holds now, it has no name.
      index.error().outcome = Outcome::not_applied;
      co_return fail(index);
    }
    CatalogChange naming{.kind = CatalogChange::Kind::update, .id = id_, .name = wanted_.name};
    Result<DatabaseInfo> named = co_await change_catalog(services_, request_, std::move(naming));
    if (!named) co_return named;
    co_await wait_for_content(access, *index);
    const Result<DatabaseInfo> sized = co_await find_in_catalog(services_, request_, wanted_.name);
    named->bytes = sized && sized->id == id_ ? sized->bytes : base.source_bytes();
    co_return named;
  }

  const ClusterServices& services_;
  const HttpRequest& request_;
  const NewDatabase wanted_;
  const bool has_key_;
  DatabaseId id_ = random_number() | 1U;
};

// A database's own admin cannot delete forks, and would outgrow its size limit with them.
Result<void> check_room_for_fork(const ClusterServices& services, const std::string& name) {
  constexpr std::size_t kMostForks = 5;
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  const std::shared_ptr<const Catalog> catalog =
      directory ? (*directory)->known_catalog() : nullptr;
  if (!catalog) return {};
  const std::string start = volume::start_of_fork_names(name, volume::kBeforeRestore);
  std::size_t forks = 0;
  for (const auto& [id, record] : catalog->records())
    forks += record.info.name.starts_with(start) ? 1 : 0;
  if (forks < kMostForks) return {};
  return fail(ErrorCode::limit_exceeded, "Earlier restores have left " + std::to_string(forks) +
                                             " forks named " + start +
                                             "... Ask an admin of the cluster to delete one.");
}

}  // namespace

awaitable<Result<DatabaseInfo>> create_database(const ClusterServices& services,
                                                const HttpRequest& request, NewDatabase wanted) {
  const Result<std::optional<std::string>> key = idempotency_key_of(request);
  if (!key) co_return fail(key);
  DatabaseCreation creation(services, request, std::move(wanted), *key);
  co_return co_await creation.run();
}

awaitable<Result<std::string>> fork_before_restore(const ClusterServices& services,
                                                   const HttpRequest& request, std::string name) {
  if (request.is_of_tenant) {
    if (auto room = check_room_for_fork(services, name); !room) co_return fail(room);
  }
  const NewDatabase fork{.name = volume::new_fork_name(name, volume::kBeforeRestore), .from = name};
  DatabaseCreation creation(services, request, fork, std::nullopt);
  if (auto forked = co_await creation.run(); !forked) co_return fail(forked);
  co_return fork.name;
}

awaitable<Result<void>> check_has_copies(const ClusterServices& services) {
  if (!std::ranges::all_of(services.running.config().nodes, &NodeConfig::witness))
    co_return Result<void>();
  const Result<ClusterStatus> status = co_await read_status(
      services.process.cluster, {.deadline = deadline_after(services.limits.core.default_timeout)});
  std::string message =
      "This server is a witness, and has no data to fork. Send the request to a data node";
  if (status) {
    const auto leader = std::ranges::find(status->nodes, status->leader, &NodeStatus::id);
    if (leader != status->nodes.end() && leader->role != "witness")
      message += ", such as " + leader->id + (leader->url.empty() ? "" : " at " + leader->url);
  }
  co_return fail(ErrorCode::node_unavailable, message + ".");
}

std::optional<PendingBase::Writer> writer_of_past(const ClusterServices& services,
                                                  PastDatabase past) {
  const BackupOptions backup = services.settings.applied().backup_options();
  if (backup.to.empty()) return std::nullopt;
  return [&process = services.process, backup,
          past = std::move(past)](const std::filesystem::path& target) {
    return copy_past_database(process.cluster, backup, past, target,
                              [&process] { return process.stopping.load(); });
  };
}

awaitable<Result<DatabaseInfo>> change_catalog(const ClusterServices& services,
                                               const HttpRequest& request, CatalogChange change) {
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  Result<DatabaseInfo> changed =
      co_await await_call(**directory, &DatabaseDirectory::change_catalog, std::move(change),
                          default_options(services.limits.core, request));
  // await_result() takes an overdue call for a read.
  if (!changed && changed.error().code == ErrorCode::deadline_exceeded)
    changed.error().outcome = Outcome::unknown;
  co_return changed;
}

awaitable<Result<DatabasePage>> read_catalog(const ClusterServices& services,
                                             const HttpRequest& request, DatabaseFilter filter) {
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  co_return co_await await_call(**directory, &DatabaseDirectory::list_databases, std::move(filter),
                                default_options(services.limits.core, request));
}

awaitable<Result<DatabaseInfo>> find_in_catalog(const ClusterServices& services,
                                                const HttpRequest& request, std::string name) {
  DatabaseFilter filter{.name = name};
  Result<DatabasePage> page = co_await read_catalog(services, request, std::move(filter));
  if (!page) co_return fail(page);
  if (name == kMainName) co_return main_of(*page);
  if (page->databases.empty()) co_return fail(unknown_database(name));
  co_return std::move(page->databases.front());
}

DatabaseInfo main_of(const DatabasePage& page) {
  return {
      .name = std::string(kMainName), .bytes = page.main_bytes, .disk_bytes = page.main_disk_bytes};
}

}  // namespace quorate
