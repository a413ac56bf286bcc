// A database that replicates itself, such as PostgreSQL. Any number of processes serve it, each
// through several sessions, and keep nothing of their own.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"
#include "core/coordinator/shared_mode.hpp"
#include "core/storage/engine.hpp"

namespace quorate {

class SharedDatabase final : public Database, public Cluster {
 public:
  using Database::Callback;

  struct Options {
    // Opens a session. Called from any thread; may block for a few seconds.
    std::function<Result<std::unique_ptr<StorageEngine>>()> open;
    CoreLimits limits;
    // Transactions that run at the same time, and as many queries.
    std::size_t sessions = 16;
    // What clients see as the node that has served them.
    std::string name = "database";
    // How the database does what Quorate only does for databases that it replicates itself: one
    // sentence for users.
    std::string own_tools;
    // Null if the database's own settings say when a write is acknowledged.
    std::shared_ptr<SharedMode> mode = {};
    // Is told again and again why open() waits. Returns false to give up.
    std::function<bool(const Error&)> keeps_waiting = [](const Error&) { return true; };
  };

  // Waits for a while if the database is unavailable. Errors: those of opening a session, and of
  // SharedMode::check_setup().
  static Result<std::unique_ptr<SharedDatabase>> open(Options options);
  // Calls stop().
  ~SharedDatabase() override;

  void write(Transaction transaction, WriteOptions options, Callback<WriteReceipt> done) override;
  void find_key(std::string key, WriteOptions options, Callback<KeyState> done) override;
  void query(Query query, ReadOptions options, Callback<QueryResponse> done) override;
  std::optional<Result<QueryResponse>> try_fast_query(Query&, const ReadOptions&) override {
    return std::nullopt;
  }
  void open_stream(Query query, ReadOptions options,
                   Callback<std::unique_ptr<QueryStream>> done) override;

  // Errors of all of these: not_supported.
  void backup(std::filesystem::path target, CopyKind kind, Callback<Position> done) override;
  void copy_before_restore(ReplacedDataWish wish, Callback<bool> done) override;
  void restore(RestoreRecord record, WriteOptions options, Callback<std::uint64_t> done) override;
  void set_mode(ConsistencyMode mode, WriteOptions options, Callback<std::uint64_t> done) override;
  void set_accounts(const Accounts& accounts, WriteOptions options,
                    Callback<std::uint64_t> done) override;
  void verify(WriteOptions options, Callback<VerifyReport> done) override;
  void transfer_leadership(NodeId to, WriteOptions options, Callback<std::uint64_t> done) override;
  void change_member(MemberCall change, WriteOptions options,
                     Callback<std::uint64_t> done) override;

  void change_settings(SettingsChange change, WriteOptions options,
                       Callback<std::uint64_t> done) override;
  void latest_accounts(Callback<std::shared_ptr<const Accounts>> done) override;
  void status(WriteOptions options, Callback<ClusterStatus> done) override;
  ClusterStatus known_status() const override;
  std::string known_cluster_id() const override { return {}; }
  ConsistencyMode known_mode() const override;
  std::shared_ptr<const Accounts> known_accounts() const override;
  std::shared_ptr<const ClusterSettings> known_settings() const override { return nullptr; }
  CoreCounts counts() const override;
  std::uint64_t applied_index() const override;
  Result<void> check_ready() const override;

  // Refuses new writes, and waits until all accepted ones are answered. Returns false if some are
  // left after `grace`.
  bool stop(std::chrono::milliseconds grace);

 private:
  void send_write(Transaction transaction, WriteOptions options, Callback<WriteReceipt> done);

  struct Impl;
  explicit SharedDatabase(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace quorate
