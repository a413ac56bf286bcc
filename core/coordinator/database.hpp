// Writes to and reads from one database, wherever it is stored. Cluster has what all databases
// share.
//
// Threads. Every member may be called from any thread and returns immediately. Each callback is
// called exactly once, at the deadline at the latest (plus scheduling). It must not block: pass the
// result on to where it is needed.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/cluster/cluster_config.hpp"
#include "core/cluster/position.hpp"
#include "core/coordinator/call_options.hpp"
#include "core/data/answers.hpp"
#include "core/wire/transport.hpp"

namespace quorate {

class QueryStream;

class Database {
 public:
  template <typename T>
  using Callback = std::move_only_function<void(Result<T>)>;

  virtual ~Database() = default;

  // Runs and commits one transaction, all or nothing. Assigns an id if it has none. Errors: every
  // code that applies to a write, with its outcome.
  virtual void write(Transaction transaction, WriteOptions options,
                     Callback<WriteReceipt> done) = 0;

  // See WriteOptions::sequence.
  virtual bool keeps_sequences() const { return false; }

  // Returns the outcome of the transaction that was sent with this key, as the leader knows it.
  // Linearizable.
  virtual void find_key(std::string key, WriteOptions options, Callback<KeyState> done) = 0;

  // May run the query on the calling thread, like try_fast_query().
  virtual void query(Query query, ReadOptions options, Callback<QueryResponse> done) = 0;

  // See Query::moment.
  virtual void end_moment(std::uint64_t) {}

  // Runs the query on the calling thread, if it needs no waiting and is certain to be fast, such as
  // a lookup by key on a node of this process. nullopt: it is not such a query, or that is not
  // known yet; call query() instead.
  virtual std::optional<Result<QueryResponse>> try_fast_query(Query& query,
                                                              const ReadOptions& options) = 0;

  // Runs a query whose result is read in chunks, on a data node of this process. `leader`
  // consistency is raised to linearizable. The deadline applies only to the first chunk. Additional
  // errors: overloaded, and node_unavailable immediately if no such node can be read.
  virtual void open_stream(Query query, ReadOptions options,
                           Callback<std::unique_ptr<QueryStream>> done) = 0;

  // Copies the current database of a node of this process into a new file, and returns its
  // position. Error: node_unavailable, if no node here has data that may be read.
  virtual void backup(std::filesystem::path target, CopyKind kind, Callback<Position> done) = 0;

  // Has a node of this process copy the data that a restore replaces, and returns whether there was
  // a need. Call it before the restore's end is sent. A copy that has begun outlasts the deadline.
  virtual void copy_before_restore(ReplacedDataWish wish, Callback<bool> done) = 0;

  // Sends a chunk of a base to all data nodes, or the end of it, which then replaces their data:
  // see RestoreRecord. Errors: malformed_request (not a base), node_unavailable (chunks are
  // missing).
  virtual void restore(RestoreRecord record, WriteOptions options,
                       Callback<std::uint64_t> done) = 0;

  // The index of the last entry of this database that a node of this process has applied, or for a
  // closed database, committed. Entries of other databases do not move it. Cheap.
  virtual std::uint64_t applied_index() const = 0;
};

}  // namespace quorate
