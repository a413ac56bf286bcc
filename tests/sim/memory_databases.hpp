// A DatabaseStore whose databases are those of memory engines. Their snapshots and the catalog are
// files on a Disk. Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/cluster/database_info.hpp"
#include "core/storage/database_store.hpp"
#include "core/storage/snapshot_files.hpp"
#include "engines/memory/memory_engine.hpp"

namespace quorate::sim {

// What outlives a node, besides its Disk.
struct MemoryDatabases {
  std::map<DatabaseId, std::shared_ptr<MemoryDisk>> disks;
  // These cannot be opened, as if their files were garbage.
  std::set<DatabaseId> damaged;
  std::set<DatabaseId> set_aside;

  // Returns null if there is none.
  MemoryDisk::Version content_of(DatabaseId id) const {
    const auto found = disks.find(id);
    return found == disks.end() ? nullptr : found->second->current();
  }
};

class MemoryDatabaseStore : public DatabaseStore {
 public:
  // The directory must exist.
  MemoryDatabaseStore(MemoryDatabases& databases, Disk& disk, std::filesystem::path directory)
      : databases_(databases), disk_(disk), directory_(std::move(directory)) {}

  Result<OpenedDatabase> open(DatabaseId id) override {
    if (databases_.damaged.contains(id))
      return fail(ErrorCode::corrupt, "simulated: the file is not a database");
    std::shared_ptr<MemoryDisk>& content = databases_.disks[id];
    if (content == nullptr) content = std::make_shared<MemoryDisk>();
    return OpenedDatabase{
        .engine = open_engine(id, content),
        .snapshots = open_snapshot_files(directory_ / database_id_text(id), disk_)};
  }

  Result<void> set_aside(DatabaseId id) override {
    if (databases_.disks.erase(id) + databases_.damaged.erase(id) != 0)
      databases_.set_aside.insert(id);
    return {};
  }

  Result<void> remove(DatabaseId id) override {
    databases_.disks.erase(id);
    databases_.damaged.erase(id);
    databases_.set_aside.erase(id);
    const auto names = disk_.list(directory_);
    if (!names) return fail(names);
    for (const std::string& name : *names) {
      if (owner_of(name) != id) continue;
      if (auto removed = disk_.remove(directory_ / name); !removed) return removed;
    }
    return disk_.sync_directory(directory_);
  }

  Result<std::vector<DatabaseId>> list() override {
    std::set<DatabaseId> ids = databases_.set_aside;
    ids.insert(databases_.damaged.begin(), databases_.damaged.end());
    for (const auto& [id, content] : databases_.disks) ids.insert(id);
    const auto names = disk_.list(directory_);
    if (!names) return fail(names);
    for (const std::string& name : *names) {
      if (const auto id = owner_of(name)) ids.insert(*id);
    }
    return std::vector(ids.begin(), ids.end());
  }

  std::uint64_t bytes(DatabaseId id) override {
    const MemoryDisk::Version content = databases_.content_of(id);
    return content == nullptr ? 0 : content_bytes(*content);
  }

  Disk& disk() override { return disk_; }
  std::filesystem::path catalog_file() const override { return directory_ / "catalog"; }

 protected:
  virtual std::unique_ptr<ReplicatedEngine> open_engine(
      DatabaseId, const std::shared_ptr<MemoryDisk>& content) {
    return std::make_unique<MemoryEngine>(content, kPlainPolicy);
  }

 private:
  static std::optional<DatabaseId> owner_of(const std::string& file_name) {
    return parse_database_id(file_name.substr(0, file_name.find('.')));
  }

  MemoryDatabases& databases_;
  Disk& disk_;
  const std::filesystem::path directory_;
};

}  // namespace quorate::sim
