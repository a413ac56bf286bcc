// Answers the calls about the catalog, mounts and databases other than `main`, as leader. Only the
// upgrade before the first creation, or before a volume, involves the writer thread of `main`.
//
// Threads: any. All members return immediately.
#pragma once

#include "core/node/mount_table.hpp"
#include "core/node/node_reads.hpp"

namespace quorate {

class DatabaseCalls {
 public:
  using Answer = std::move_only_function<void(Result<CallResponse>)>;

  DatabaseCalls(const NodeRuntime& node, const NodeAccounts& accounts, ConsensusDriver& driver,
                WriteRouter& router, Replica& main, Lanes& lanes, NodeReads& reads)
      : node_(node),
        accounts_(accounts),
        driver_(driver),
        router_(router),
        main_(main),
        lanes_(lanes),
        reads_(reads) {}

  static bool takes(const Call& call);
  // `from` is empty if the coordinator of this process calls. `done` may never be called if the
  // node stops.
  void serve(NodeId from, Call call, Answer done);
  // The size that a DatabasePage shows for `main`.
  void note_main_bytes(std::uint64_t bytes) { main_bytes_ = bytes; }

 private:
  void serve_write(NodeId from, Call call, std::int64_t deadline_us, Answer done);
  void serve_mounts(MountsCall call, std::int64_t deadline_us, Answer done);
  void serve_current(Call call, Index index, std::int64_t deadline_us, Answer done);
  Result<void> check_permission(const Call& call) const;
  void serve_in_lane(Lane& lane, Call call, std::int64_t deadline_us, Answer done) const;
  void change_catalog(CatalogChange change, std::int64_t deadline_us, Answer done);
  void upgrade(bool with_volumes, std::int64_t deadline_us,
               std::move_only_function<void(Result<WriteReceipt>)> done);
  void list(DatabaseFilter filter, Answer done);

  const NodeRuntime& node_;
  const NodeAccounts& accounts_;
  ConsensusDriver& driver_;
  WriteRouter& router_;
  Replica& main_;
  Lanes& lanes_;
  NodeReads& reads_;
  MountTable mounts_;
  std::atomic<std::uint64_t> main_bytes_ = 0;
};

}  // namespace quorate
