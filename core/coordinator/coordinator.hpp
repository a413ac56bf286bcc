// The database that a whole cluster stores. Sends writes to the leader and reads to a node, in this
// process or another one, and retries until there is an answer or the deadline passes.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/consensus/rules.hpp"
#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"
#include "core/coordinator/database_directory.hpp"

namespace quorate {

class DbNode;
class Executor;
struct ServedCall;
class SnapshotPipe;
class WitnessNode;

class MultiDbCoordinator final : public Database, public Cluster, public DatabaseDirectory {
 public:
  using Database::Callback;

  struct Options {
    // For timers and routing. Must outlive the last callback of this object.
    Executor& executor;
    CoreLimits limits;
    // Called when a node of this process has stopped taking part (see NodeObserver::on_down()), on
    // a thread of that node.
    std::function<void(const NodeId& id, NodeState state, const Error& why)> on_node_down = {};
    // Called when a node of this process has answered a call from another process, on any thread.
    // Must not block.
    std::function<void(const ServedCall& call)> on_call_served = {};
    // See NodeObserver::on_database_down().
    std::function<void(const NodeId& id, const DatabaseInfo& database, NodeState state,
                       const Error& why)>
        on_database_down = {};
    // Tests only.
    std::optional<Rule> broken = {};
  };
  explicit MultiDbCoordinator(Options options);
  ~MultiDbCoordinator() override;
  MultiDbCoordinator(const MultiDbCoordinator&) = delete;

  void write(Transaction transaction, WriteOptions options, Callback<WriteReceipt> done) override;
  bool keeps_sequences() const override { return true; }
  void find_key(std::string key, WriteOptions options, Callback<KeyState> done) override;
  void query(Query query, ReadOptions options, Callback<QueryResponse> done) override;
  void end_moment(std::uint64_t moment) override;
  std::optional<Result<QueryResponse>> try_fast_query(Query& query,
                                                      const ReadOptions& options) override;
  void open_stream(Query query, ReadOptions options,
                   Callback<std::unique_ptr<QueryStream>> done) override;
  void backup(std::filesystem::path target, CopyKind kind, Callback<Position> done) override;
  void copy_before_restore(ReplacedDataWish wish, Callback<bool> done) override;
  void restore(RestoreRecord record, WriteOptions options, Callback<std::uint64_t> done) override;
  void set_mode(ConsistencyMode mode, WriteOptions options, Callback<std::uint64_t> done) override;
  void set_accounts(const Accounts& accounts, WriteOptions options,
                    Callback<std::uint64_t> done) override;
  void change_settings(SettingsChange change, WriteOptions options,
                       Callback<std::uint64_t> done) override;
  void latest_accounts(Callback<std::shared_ptr<const Accounts>> done) override;
  void verify(WriteOptions options, Callback<VerifyReport> done) override;
  void status(WriteOptions options, Callback<ClusterStatus> done) override;
  void transfer_leadership(NodeId to, WriteOptions options, Callback<std::uint64_t> done) override;
  void change_member(MemberCall change, WriteOptions options,
                     Callback<std::uint64_t> done) override;
  void change_catalog(CatalogChange change, WriteOptions options,
                      Callback<DatabaseInfo> done) override;
  void list_databases(DatabaseFilter filter, WriteOptions options,
                      Callback<DatabasePage> done) override;
  void call_mounts(MountsCall call, WriteOptions options, Callback<MountList> done) override;
  std::shared_ptr<Database> database(const DatabaseInfo& info) override;
  void verify(DatabaseId id, WriteOptions options, Callback<VerifyReport> done) override;
  void stream_snapshot(DatabaseId id, const std::shared_ptr<SnapshotPipe>& pipe,
                       bool yields) override;
  std::optional<DatabaseInfo> known_database(std::string_view name) const override;
  std::optional<DatabaseInfo> known_database(DatabaseId id) const override;
  std::shared_ptr<const Catalog> known_catalog() const override;
  std::uint64_t catalog_changes() const override;
  void on_progress(std::function<void(DatabaseId)> listener) override;

  ClusterStatus known_status() const override;
  std::string known_cluster_id() const override;
  ConsistencyMode known_mode() const override;
  std::shared_ptr<const Accounts> known_accounts() const override;
  std::shared_ptr<const ClusterSettings> known_settings() const override;
  CoreCounts counts() const override;
  std::uint64_t applied_index() const override;
  Result<void> check_ready() const override;

  const CoreLimits& limits() const;

  // See DbNode::announce_stop().
  void announce_stop();

  // Refuses new writes with shutting_down, and waits until all accepted writes are answered or the
  // deadline passes. Returns false if some are left. This is the only member that blocks.
  bool drain(Deadline deadline);

  // Every node that is attached here must have this observer.
  class NodeObserver& observer();

  // Nodes of this process come and go. An attached node must stay valid until detach() has
  // returned. A node that is down is reported with the given state.
  void attach(DbNode& node);
  void attach(WitnessNode& node);
  void detach(const std::string& id, std::string state, std::string detail);
  // Detaches a node that no longer belongs to this process.
  void detach(const std::string& id);

 private:
  void send_write(Transaction transaction, WriteOptions options, Callback<WriteReceipt> done);

  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace quorate
