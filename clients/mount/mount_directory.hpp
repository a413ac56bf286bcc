// The directory of a mount: finds the databases by name, and creates them. A name whose database
// has ended gets a new entry, and so new inodes.
//
// Threads: any. Calls block.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "clients/mount/mount_entry.hpp"

namespace quorate::mount {

class MountDirectory {
 public:
  using Entry = std::shared_ptr<MountEntry>;

  // With `names`, it shows only those. `main` is never shown.
  MountDirectory(const MountContext& context, std::set<std::string> names)
      : context_(context), names_(std::move(names)) {}

  // The listener gets the number of an entry that is about to be replaced. It may block.
  void on_replacement(std::function<void(std::uint64_t)> listener) {
    on_replacement_ = std::move(listener);
  }

  // From now on, no call waits for a cluster that is in an outage. The kernel locks the directory
  // during these calls, so one that waits would keep all programs from opening any database.
  void stop_waiting_in_outages() { waits_in_outages_ = false; }

  // Asks the cluster, unless the database is open or `trusts_memory`. In an outage, it finds those
  // that it has seen before. Error: not_found.
  Result<Entry> find(const std::string& name, bool trusts_memory = false);
  // Returns null if the entry has been replaced.
  Entry find(std::uint64_t number) const;
  // Succeeds also if the database exists. Errors: not_permitted, malformed_request.
  Result<Entry> create(const std::string& name);
  Result<std::vector<std::string>> list_names();
  std::vector<Entry> entries() const;

 private:
  bool shows(const std::string& name) const;
  Result<JsonTree> ask(NodeRequest request) const;
  Entry recall(const std::string& name);
  Entry known(const std::string& name) const;
  void remove(const Entry& entry);
  Entry add(const ListedDatabase& listed);

  const MountContext& context_;
  const std::set<std::string> names_;
  std::function<void(std::uint64_t)> on_replacement_;
  std::atomic<bool> waits_in_outages_ = true;
  // Guards everything below.
  mutable std::mutex mutex_;
  std::map<std::string, Entry> by_name_;
  std::unordered_map<std::uint64_t, Entry> by_number_;
  std::map<std::string, ListedDatabase> last_listing_;
  std::uint64_t last_number_ = 0;
};

}  // namespace quorate::mount
