#include "server/cluster/database_recovery.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/files/file.hpp"
#include "base/util/unix_time.hpp"
#include "core/catalog/catalog_file.hpp"
#include "core/catalog/database_meta.hpp"
#include "core/catalog/state_in_main.hpp"
#include "core/storage/snapshot_files.hpp"
#include "engines/registry.hpp"
#include "server/cluster/former_catalog.hpp"
#include "server/cluster/node_databases.hpp"
#include "server/cluster/offline_replay.hpp"
#include "server/joining/admission_records.hpp"

namespace quorate {
namespace {

// The only engine that keeps files.
constexpr const char* kRecoveredEngine = "sqlite";

bool is_damage(const Error& error) {
  return error.code == ErrorCode::corrupt || error.code == ErrorCode::quarantined;
}

bool is_given_up(const std::string& name, const RecoveryChoices& choices) {
  return std::ranges::count(choices.without_databases, name) != 0;
}

std::string about_lost_database(const NodeConfig& node, const std::string& name, DatabaseId id,
                                const std::string& why) {
  return "The database " + name + " cannot be kept: " + why + (why.ends_with('.') ? "" : ".") +
         " Replace the files " + database_path_of(node, id).string() +
         "* with those of another stopped node, or continue with --without-database " + name;
}

std::string about_lost_catalog(const std::string& why) {
  return "It is unknown which databases this copy has. " + why +
         " Copy that file from another stopped node, or continue with --only-main";
}

Entry entry_at(Position position, DatabaseId id, EntryKind kind = EntryKind::noop,
               std::string payload = {}) {
  return {.index = position.index,
          .term = position.term,
          .kind = kind,
          .payload = std::make_shared<const std::string>(std::move(payload)),
          .database = id};
}

class DatabaseRecovery {
 public:
  DatabaseRecovery(const LocalCopy& kept, const RecoveryChoices& choices, LogOwner owner,
                   FormerLog log, FormerCatalog former)
      : kept_(kept),
        choices_(choices),
        owner_(std::move(owner)),
        log_(std::move(log)),
        former_(std::move(former)),
        store_(open_node_databases(kRecoveredEngine, kept.node)),
        next_(former_.catalog) {
    include(log_.end());
    include(former_.checkpoint);
    // The cluster's state may be ahead of both.
    include({.index = std::max(next_.cluster().main_index, next_.cluster().settings.version)});
  }

  Result<RecoveryLosses> run(FileLogStore& log, const Membership& begun) {
    for (const auto& [id, record] : former_.catalog.records()) {
      if (auto done = keep_or_drop(record); !done) return fail(done);
    }
    Result<void> done = set_others_aside();
    if (done) done = recover_main();
    if (!done) return fail(done);
    // `main` may be behind the catalog.
    Membership membership = next_.cluster().membership;
    membership.members = begun.members;
    membership.settings = next_.cluster().settings;
    next_.begin_cluster(membership);
    shut_out_former_nodes();
    done = log.write({.hard_state = HardState{.term = end_.term, .voted_for = {}}});
    if (done) done = log.install(end_, next_.cluster().membership);
    if (done) done = write_catalog();
    if (!done) return fail(done);
    return std::move(losses_);
  }

 private:
  void include(Position position) {
    end_ = {.index = std::max(end_.index, position.index),
            .term = std::max(end_.term, position.term)};
  }

  // A machine that is lost must not come back as a new member, and get all data.
  void shut_out_former_nodes() {
    ClusterRecord cluster = next_.cluster();
    AccountsChange change{.version = cluster.accounts.version() + 1};
    remove_other_nodes(cluster.accounts, owner_.identity.node, unix_ms(), change);
    if (change.tokens.empty()) return;
    cluster.accounts.apply(change);
    next_.set_cluster(std::move(cluster));
  }

  // A database without a name was still being filled, so no client has used it.
  Result<void> keep_or_drop(const DatabaseRecord& record) {
    const DatabaseInfo& info = record.info;
    if (info.name.empty() || is_given_up(info.name, choices_)) {
      const CatalogChange drop{.kind = CatalogChange::Kind::drop, .id = info.id};
      return next_.apply(entry_at(end_, info.id, EntryKind::catalog, encode(drop)));
    }
    Result<Position> last = recover(record);
    if (!last && is_damage(last.error()) && can_rebuild(record)) {
      losses_.dropped_entries.erase("its database " + info.name);
      const Result<void> moved = store_->set_aside(info.id);
      last = moved ? recover(record) : fail(moved);
    }
    if (!last) {
      Error& error = last.error();
      if (is_damage(error))
        error.message = about_lost_database(kept_.node, info.name, info.id, error.message);
      return fail(last);
    }
    include(*last);
    return next_.apply(entry_at(*last, info.id));
  }

  // Whether a snapshot, or the log from the database's creation on, can take the place of its file.
  bool can_rebuild(const DatabaseRecord& record) {
    if (has_snapshot(record.info.id)) return true;
    const auto own =
        log_.entries_of(record.info.id, former_.needs_log_after(record, record.created.index));
    return own && own->reach >= record.last.index;
  }

  bool has_snapshot(DatabaseId id) const {
    return std::filesystem::exists(with_suffix(database_path_of(kept_.node, id), ".snapshot"));
  }

  // Returns the position that the database has then.
  Result<Position> recover(const DatabaseRecord& record) {
    const DatabaseId id = record.info.id;
    if (!std::filesystem::exists(database_path_of(kept_.node, id))) {
      const auto own = log_.entries_of(id, former_.needs_log_after(record, record.created.index));
      if (!own) return fail(own);
      if (!has_snapshot(id) && own->entries.empty() && record.last == record.created)
        return record.created;
      if (auto moved = store_->set_aside(id); !moved) return fail(moved);
    }
    auto opened = store_->open(id);
    if (!opened) return fail(opened);
    ReplicatedEngine& engine = *opened->engine;
    Result<void> done = prepare(record, *opened);
    const Digest before = done ? engine.get_digest() : Digest();
    if (done) done = catch_up(record, "its database " + record.info.name, *opened);
    // Other nodes would create it empty, although another program has written to it.
    const bool is_filled = engine.get_version() == record.created && engine.get_digest() != before;
    // Its history tells of such a change only with an entry, which no client may be beyond.
    if (done && (is_filled || engine.needs_batch())) {
      include(engine.get_version());
      ++end_.index;
      done = engine.commit_at(end_);
    }
    if (done) done = give_new_identity(id, engine);
    if (!done) return fail(done);
    return engine.get_version();
  }

  // Creates the database if it has to be, and checks that it is the right one.
  Result<void> prepare(const DatabaseRecord& record, OpenedDatabase& opened) {
    ReplicatedEngine& engine = *opened.engine;
    const DatabaseId id = record.info.id;
    const std::string& former_cluster = kept_.meta.cluster_id;
    auto meta = engine.read_meta();
    if (!meta) return fail(meta);
    if ((!*meta || engine.get_version() == record.created) && !can_rebuild(record))
      return fail(ErrorCode::corrupt, "Its file is missing or empty.");
    if (!*meta) {
      if (auto created = engine.write_meta(first_meta(former_cluster, kept_.id, record)); !created)
        return created;
    }
    if (auto installed = install_completed_snapshot(engine, *opened.snapshots); !installed)
      return installed;
    meta = engine.read_meta();
    if (!meta) return fail(meta);
    const std::string& identity = meta->value().cluster_id;
    if (identity != identity_of_database(former_cluster, id) &&
        identity != identity_of_database(owner_.identity.cluster_id, id))
      return fail(ErrorCode::corrupt, "It belongs to another database or cluster.");
    // A distrusted copy takes no entries, even if they fit.
    const bool is_distrusted = engine.missing_entries().empty() && !engine.check_health();
    return is_distrusted ? engine.trust_content() : Result<void>();
  }

  // The entries come first, because none fits any more once a changed content is trusted.
  Result<void> catch_up(const DatabaseRecord& record, const std::string& which,
                        OpenedDatabase& opened) {
    ReplicatedEngine& engine = *opened.engine;
    const auto meta = engine.read_meta();
    if (!meta) return fail(meta);
    const Position copy = meta->value().applied;
    const EntryRange missing = engine.missing_entries();
    const Index applied = missing.empty() ? copy.index : missing.after;
    const auto read = [&](Index from) {
      return log_.entries_of(record.info.id, former_.needs_log_after(record, from));
    };
    auto own = read(applied);
    if (own && own->reach < copy.index) {
      if (auto leveled = level_with_copy(engine); !leveled) return leveled;
      own = read(copy.index);
    }
    if (!own) return fail(own);
    const Index certain = std::max(copy.index, record.last.index);
    // A file from another node may have entries of a later term than this log's.
    const auto unwanted = std::ranges::find_if(own->entries, [&](const Entry& entry) {
      return entry.index > certain && (choices_.without_log || entry.term < copy.term);
    });
    const std::span<const Entry> entries(own->entries.begin(), unwanted);
    const auto fitting = replay_offline(entries, engine, *opened.snapshots);
    if (!fitting) return fail(fitting);
    if (*fitting != entries.size()) losses_.dropped_entries[which] = entries.size() - *fitting;
    if (auto leveled = level_with_copy(engine); !leveled) return leveled;
    return engine.trust_content();
  }

  Result<void> give_new_identity(DatabaseId id, EngineReplica& engine) const {
    if (auto durable = engine.flush(); !durable) return fail(durable);
    auto meta = engine.read_meta();
    if (!meta) return fail(meta);
    ClusterMeta next = std::move(*meta).value();
    next.cluster_id = identity_of_database(owner_.identity.cluster_id, id);
    next.node_id = owner_.identity.node;
    return engine.write_meta(next);
  }

  // The node would delete the files of dropped databases.
  Result<void> set_others_aside() {
    auto files = list_database_files(kept_.node);
    if (!files) return fail(files);
    std::erase_if(*files, [this](const auto& each) { return next_.find(each.first) != nullptr; });
    const auto directory = set_database_files_aside(kept_.node, owner_.instance, *files);
    if (!directory) return fail(directory);
    if (std::filesystem::exists(*directory)) losses_.set_aside = *directory;
    return {};
  }

  // The log must not begin beyond `main`, which so gets one more entry after all others.
  Result<void> recover_main() {
    auto engine = open_engine(kRecoveredEngine, {.uri = kept_.node.database});
    if (!engine) return fail(engine);
    OpenedDatabase main{.engine = std::move(*engine),
                        .snapshots = open_snapshot_files(kept_.node.log)};
    if (auto done = install_completed_snapshot(*main.engine, *main.snapshots); !done) return done;
    if (auto done = catch_up(DatabaseRecord(), "this copy", main); !done) return done;
    include(main.engine->get_version());
    ++end_.index;
    if (auto done = main.engine->commit_at(end_); !done) return done;
    if (const auto durable = main.engine->flush(); !durable) return fail(durable);
    const auto meta = main.engine->read_meta();
    return meta ? adopt_state_of_main(next_, meta->value()) : fail(meta);
  }

  Result<void> write_catalog() {
    const std::filesystem::path file = store_->catalog_file();
    std::error_code absent;
    std::filesystem::copy_file(file, file.string() + ".before-" + to_text(owner_.instance), absent);
    if (auto moved = next_.apply(entry_at(end_, kMainDatabase)); !moved) return moved;
    return write_catalog_file(store_->disk(), file,
                              {.cluster_id = owner_.identity.cluster_id,
                               .instance = owner_.instance,
                               .catalog = std::move(next_)});
  }

  const LocalCopy& kept_;
  const RecoveryChoices& choices_;
  // Of the new log.
  const LogOwner owner_;
  FormerLog log_;
  const FormerCatalog former_;
  const std::shared_ptr<DatabaseStore> store_;
  Catalog next_;
  // No index or term that has been seen is higher.
  Position end_;
  RecoveryLosses losses_;
};

}  // namespace

Result<void> check_databases_can_be_kept(const LocalCopy& kept, const RecoveryChoices& choices) {
  if (choices.only_main) return {};
  const auto refuse = [](const std::string& why) {
    return fail(ErrorCode::malformed_request, why);
  };
  if (kept.further && !kept.further->catalog_damage.empty())
    return refuse(about_lost_catalog(kept.further->catalog_damage));
  for (const std::string& name : choices.without_databases) {
    if (!kept.further || !kept.further->databases.contains(name))
      return refuse("--without-database names no database of this copy besides main: " + name);
  }
  if (!kept.further) return {};
  for (const auto& [name, database] : kept.further->databases) {
    if (!database.damage.empty() && !is_given_up(name, choices))
      return refuse(about_lost_database(kept.node, name, database.id, database.damage));
  }
  return {};
}

Result<RecoveryLosses> recover_databases(const LocalCopy& kept, const RecoveryChoices& choices,
                                         FileLogStore& log) {
  const auto stored = log.load();
  if (!stored) return fail(stored);
  const auto present = read_catalog_file(system_disk(), catalog_file_of(kept.node));
  if (present && *present && (*present)->instance == stored->instance) return RecoveryLosses();
  auto former_log = FormerLog::open(kept.log_directory);
  if (!former_log) return fail(former_log);
  Result<FormerCatalog> former = read_former_catalog(kept.node, kept.meta.cluster_id, *former_log);
  if (!former && (choices.only_main || kept.has_only_main))
    former = rescue_cluster_state(*former_log);
  if (former && choices.only_main) former->catalog.drop_databases();
  if (!former) return fail(former.error().code, about_lost_catalog(former.error().message));
  DatabaseRecovery recovery(kept, choices,
                            {.instance = stored->instance, .identity = log.identity()},
                            std::move(*former_log), std::move(*former));
  return recovery.run(log, stored->membership);
}

}  // namespace quorate
