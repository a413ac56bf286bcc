// A database that replicates itself, such as PostgreSQL. Any number of processes serve it, each
// through several sessions, and keep nothing of their own.
#pragma once

#include <memory>
#include <string>

#include "core/coordinator/cluster.hpp"
#include "core/coordinator/database.hpp"
#include "core/coordinator/shared_options.hpp"

namespace quorate {

class SharedDatabase final : public Database, public Cluster {
 public:
  using Database::Callback;

  using Options = SharedOptions;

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

  template <typename T>
  void refuse(const char* what, Callback<T> done) const;

  struct Parts;
  explicit SharedDatabase(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

}  // namespace quorate
