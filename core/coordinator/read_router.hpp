// Runs a query on a node that has the data which its consistency requires.
//
// Thread-safe.
#pragma once

#include <filesystem>
#include <variant>

#include "base/util/guaranteed_callback.hpp"
#include "core/coordinator/database.hpp"
#include "core/coordinator/leader_calls.hpp"

namespace quorate {

class ReadRouter : public std::enable_shared_from_this<ReadRouter> {
 public:
  struct PendingQuery {
    bool is_stream() const { return done.index() == 1; }
    void read_early(DbNode& leader);
    void refuse(Error error);

    Query query;
    ReadConsistency consistency;
    Index min_index;
    std::int64_t deadline_us;
    std::variant<GuaranteedCallback<QueryResponse>,
                 GuaranteedCallback<std::unique_ptr<QueryStream>>>
        done;
    std::string node;
    RequestContext context = {};
    DatabaseId database = kMainDatabase;
    // See ReadOptions::is_confirmed.
    bool is_confirmed = false;
    // A fast linearizable query runs on its caller's thread, before the leader is confirmed.
    // Mostly, that result is still the latest afterwards, and no other thread has to run the query.
    bool may_read_early = false;
    std::optional<QueryResponse> early = {};
    // What had been applied before it was read.
    Index early_index = 0;
  };

  ReadRouter(Routing routing, std::shared_ptr<LeaderCalls> calls)
      : routing_(std::move(routing)), calls_(std::move(calls)) {}

  void read(PendingQuery pending);
  // These work as in Database.
  void end_moment(DatabaseId database, std::uint64_t moment);
  void backup(DatabaseId database, std::filesystem::path target, CopyKind kind,
              Database::Callback<Position> done);
  void copy_before_restore(DatabaseId database, ReplacedDataWish wish,
                           Database::Callback<bool> done);
  void stream_snapshot(DatabaseId database, const std::shared_ptr<SnapshotPipe>& pipe, bool yields);

 private:
  void read_confirmed(PendingQuery&& pending, Index index);
  void read_unless_late(PendingQuery pending);
  void read_on_node(PendingQuery pending);
  void read_on_leader(PendingQuery pending);
  void run_on(DbNode& node, PendingQuery pending);

  const Routing routing_;
  const std::shared_ptr<LeaderCalls> calls_;
};

}  // namespace quorate
