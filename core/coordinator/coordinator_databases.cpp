// The DatabaseDirectory of a cluster of nodes.

#include <utility>

#include "core/coordinator/coordinator_routing.hpp"
#include "core/coordinator/response_callbacks.hpp"

namespace quorate {

// Passes each request on to the coordinator, with the id of its database.
class MultiDbCoordinator::RoutedDatabase final : public Database {
 public:
  RoutedDatabase(MultiDbCoordinator& coordinator, const DatabaseInfo& info)
      : coordinator_(coordinator), id_(info.id), created_(info.created_index) {}

  void write(Transaction transaction, WriteOptions options, Callback<WriteReceipt> done) override {
    coordinator_.write(std::move(transaction), own(std::move(options)), std::move(done));
  }
  bool keeps_sequences() const override { return true; }
  void find_key(std::string key, WriteOptions options, Callback<KeyState> done) override {
    coordinator_.find_key(std::move(key), own(std::move(options)), std::move(done));
  }
  void query(Query query, ReadOptions options, Callback<QueryResponse> done) override {
    coordinator_.query(std::move(query), own(std::move(options)), std::move(done));
  }
  void end_moment(std::uint64_t moment) override { coordinator_.impl_->end_moment(id_, moment); }
  std::optional<Result<QueryResponse>> try_fast_query(Query& query,
                                                      const ReadOptions& options) override {
    if (options.consistency == ReadConsistency::linearizable) return std::nullopt;
    return coordinator_.try_fast_query(query, own(options));
  }
  void open_stream(Query query, ReadOptions options,
                   Callback<std::unique_ptr<QueryStream>> done) override {
    coordinator_.open_stream(std::move(query), own(std::move(options)), std::move(done));
  }
  void backup(std::filesystem::path target, CopyKind kind, Callback<Position> done) override {
    coordinator_.impl_->backup(id_, std::move(target), kind, std::move(done));
  }
  void copy_before_restore(ReplacedDataWish wish, Callback<bool> done) override {
    coordinator_.impl_->copy_before_restore(id_, std::move(wish), std::move(done));
  }
  void restore(RestoreRecord record, WriteOptions options, Callback<std::uint64_t> done) override {
    coordinator_.restore(std::move(record), own(std::move(options)), std::move(done));
  }
  std::uint64_t applied_index() const override { return coordinator_.impl_->applied_index(id_); }

 private:
  WriteOptions own(WriteOptions options) const {
    options.database = id_;
    return options;
  }

  // Its name may have come from the leader, before the node that reads it knows of it.
  ReadOptions own(ReadOptions options) const {
    options.database = id_;
    options.min_index = std::max(options.min_index, created_);
    return options;
  }

  MultiDbCoordinator& coordinator_;
  const DatabaseId id_;
  const Index created_;
};

std::shared_ptr<Database> MultiDbCoordinator::database(const DatabaseInfo& info) {
  return std::make_shared<RoutedDatabase>(*this, info);
}

void MultiDbCoordinator::change_catalog(CatalogChange change, WriteOptions options,
                                        Callback<DatabaseInfo> done) {
  impl_->ask(
      {.body = CatalogCall{std::move(change)},
       .deadline_us = to_us(options.deadline),
       .done =
           [done = std::move(done)](Result<CallResponse> answer) mutable {
             if (!answer) return done(fail(answer));
             auto* page = std::get_if<DatabasePage>(&*answer);
             if (page != nullptr && !page->databases.empty())
               return done(std::move(page->databases.front()));
             done(fail(
                 ErrorCode::node_unavailable,
                 "The first database besides main changes the cluster's format, so every node must "
                 "run a release that knows it. The leader runs an earlier one. Upgrade it first."));
           },
       .context = std::move(options.context)});
}

void MultiDbCoordinator::list_databases(DatabaseFilter filter, WriteOptions options,
                                        Callback<DatabasePage> done) {
  impl_->ask({.body = DatabasesCall{std::move(filter)},
              .deadline_us = to_us(options.deadline),
              .done = answer_as<DatabasePage>(std::move(done)),
              .context = std::move(options.context)});
}

void MultiDbCoordinator::call_mounts(MountsCall call, WriteOptions options,
                                     Callback<MountList> done) {
  impl_->ask({.body = std::move(call),
              .deadline_us = to_us(options.deadline),
              .done = answer_as<MountList>(std::move(done)),
              .context = std::move(options.context)});
}

void MultiDbCoordinator::verify(DatabaseId id, WriteOptions options, Callback<VerifyReport> done) {
  options.database = id;
  verify(std::move(options), std::move(done));
}

void MultiDbCoordinator::stream_snapshot(DatabaseId id, const std::shared_ptr<SnapshotPipe>& pipe,
                                         bool yields) {
  const bool is_asked = impl_->with_own_node(
      {}, id, [&](DbNode& node) { node.reads().stream_snapshot(id, pipe, yields); });
  if (!is_asked) {
    pipe->end(fail(ErrorCode::node_unavailable,
                   "No node of this process has a readable copy at the moment."));
  }
}

template <typename Use>
auto MultiDbCoordinator::Routing::read_latest_catalog(Use use) const {
  const std::shared_lock lock(slots_mutex);
  const NodeCatalog* latest = nullptr;
  for (const auto& [id, slot] : slots) {
    if (slot.data == nullptr || !slot.data->catalog().is_known()) continue;
    if (latest == nullptr || slot.data->catalog().index() > latest->index())
      latest = &slot.data->catalog();
  }
  using Read = decltype(latest->read(use));
  return latest == nullptr ? Read() : latest->read(use);
}

std::optional<DatabaseInfo> MultiDbCoordinator::known_database(std::string_view name) const {
  return impl_->read_latest_catalog([name](const Catalog& catalog) {
    const DatabaseRecord* record = catalog.find(name);
    return record == nullptr ? std::nullopt : std::optional(record->info);
  });
}

std::optional<DatabaseInfo> MultiDbCoordinator::known_database(DatabaseId id) const {
  return impl_->read_latest_catalog([id](const Catalog& catalog) {
    const DatabaseRecord* record = catalog.find(id);
    return record == nullptr ? std::nullopt : std::optional(record->info);
  });
}

std::shared_ptr<const Catalog> MultiDbCoordinator::known_catalog() const {
  return impl_->read_latest_catalog(
      [](const Catalog& catalog) { return std::make_shared<const Catalog>(catalog); });
}

std::uint64_t MultiDbCoordinator::catalog_changes() const {
  Index index = 0;
  const std::shared_lock lock(impl_->slots_mutex);
  for (const auto& [id, slot] : impl_->slots) {
    if (slot.data != nullptr) index = std::max(index, slot.data->catalog().changed_index());
  }
  return index;
}

void MultiDbCoordinator::on_progress(std::function<void(DatabaseId)> listener) {
  const std::lock_guard lock(impl_->listener_mutex);
  impl_->has_listener = listener != nullptr;
  impl_->progress_listener = std::move(listener);
}

void MultiDbCoordinator::Routing::on_applied(DatabaseId database) {
  if (!has_listener) return;
  const std::lock_guard lock(listener_mutex);
  if (progress_listener) progress_listener(database);
}

}  // namespace quorate
