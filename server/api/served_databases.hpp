// Makes a ServedDatabase when a database is used, and forgets it when nobody has held it for a
// moment. An idle database thus costs no memory or timer here. While any is served besides `main`,
// one thread also looks for those that other processes have deleted.
//
// Open transactions need no ServedDatabase between their requests: see InteractiveTransactions.
//
// Thread-safe.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/runtime/thread_executor.hpp"
#include "server/api/database_activities.hpp"
#include "server/api/served_database.hpp"
#include "server/cluster/running_cluster.hpp"

namespace quorate {

class ServedDatabases {
 public:
  // Keeps a database served. Whatever outlives the request that has it, such as a detached
  // coroutine, needs a copy. Never null.
  using Handle = std::shared_ptr<const ServedDatabase>;
  // Gives a new ServedDatabase its feeds and webhooks; `main` too. Must not block, or call this
  // object. They are destroyed on this object's thread.
  using Equip = std::function<void(ServedDatabase& served)>;

  // The references must outlive it.
  ServedDatabases(RunningCluster& running, const ApiLimits& limits, ServerProcess& process,
                  DatabaseActivities& activities, Equip equip);
  ~ServedDatabases();
  ServedDatabases(const ServedDatabases&) = delete;
  ServedDatabases& operator=(const ServedDatabases&) = delete;

  // Copies of this handle count no references.
  const Handle& main() const { return uncounted_main_; }
  // Error: not_supported, if the engine has only `main`. The members that take a name or an info
  // require more.
  Result<DatabaseDirectory*> directory() const;

  // The database must have a name.
  Handle serve(const DatabaseInfo& info);
  // These two return, for a name that no database has, a stand-in that is_deleted(). A request for
  // it can be admitted, or not, like any other.
  //
  // Answers at once from what this process knows, which may be a former database of that name.
  Handle known(std::string_view name);
  // Asks the leader.
  boost::asio::awaitable<Result<Handle>> look_up(std::string name, const RequestContext& context);

  // Ends the streams of a database that has been deleted.
  void note_deleted(DatabaseId id);
  // Returns all that are served now, `main` first.
  std::vector<Handle> all() const;
  InteractiveTransactions& transactions() { return transactions_; }

  // Stops looking at the cluster, which may then be destroyed. Blocks; idempotent.
  void stop();

 private:
  struct Entry {
    std::shared_ptr<ServedDatabase> served;
    Deadline used_at;
  };

  std::shared_ptr<ServedDatabase> make(const DatabaseInfo& info);
  std::shared_ptr<ServedDatabase> make(const DatabaseInfo& info,
                                       const std::shared_ptr<Database>& database,
                                       DatabaseDirectory* directory);
  Handle stand_in();
  void sweep_later();
  void sweep();
  void ask_leader_about(std::vector<DatabaseId> ids);
  void log(DatabaseId id, const std::string& line) const;

  RunningCluster& running_;
  DatabaseDirectory* const directory_;
  const ApiLimits& limits_;
  ServerProcess& process_;
  DatabaseActivities& activities_;
  const Equip equip_;
  InteractiveTransactions transactions_;
  const std::shared_ptr<ServedDatabase> main_;
  const Handle uncounted_main_;

  mutable std::mutex mutex_;
  // Guarded by mutex_. A deleted database stays until it is unused, like any other.
  std::unordered_map<DatabaseId, Entry> entries_;
  std::shared_ptr<ServedDatabase> stand_in_;
  bool is_sweeping_ = false;

  ThreadExecutor thread_{"databases"};
};

}  // namespace quorate
