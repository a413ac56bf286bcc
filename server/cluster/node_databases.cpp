#include "server/cluster/node_databases.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "base/files/durable_directories.hpp"
#include "base/files/file.hpp"
#include "core/cluster/database_info.hpp"
#include "core/storage/snapshot_files.hpp"
#include "engines/registry.hpp"
#include "server/cluster/database_files.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kDatabaseExtension = ".db";

bool is_present(const fs::path& path) {
  std::error_code unknown;
  return fs::exists(fs::symlink_status(path, unknown));
}

// Returns the names in a directory, which need not exist.
Result<std::vector<std::string>> names_in(const fs::path& directory) {
  if (!is_present(directory)) return std::vector<std::string>();
  return system_disk().list(directory);
}

std::optional<DatabaseId> database_of_file(std::string_view name) {
  const std::size_t end = name.find(kDatabaseExtension);
  return end == std::string_view::npos ? std::nullopt : parse_database_id(name.substr(0, end));
}

// A missing parent has been removed or renamed under the node, and may be about to come back.
Result<void> create_durable_directory(const fs::path& directory) {
  std::error_code error;
  fs::create_directory(directory, error);
  if (!error) return sync_directory(directory_of(directory));
  errno = error.value();
  return file_error("create", directory);
}

class NodeDatabases final : public DatabaseStore {
 public:
  NodeDatabases(std::string engine, NodeConfig node)
      : engine_(std::move(engine)),
        node_(std::move(node)),
        directory_(databases_directory_of(node_)) {}

  Result<OpenedDatabase> open(DatabaseId id) override {
    const fs::path path = database_path_of(node_, id);
    const bool is_in_directory = path.parent_path() == directory_;
    // A directory that exists may be left by a process that ended before it was durable.
    if (is_in_directory && (!has_durable_directory_ || !is_present(directory_))) {
      if (auto created = create_durable_directory(directory_); !created) return fail(created);
      has_durable_directory_ = true;
    }
    // The empty database would overwrite a state that is needed if the file is put back.
    if (is_in_directory && !is_present(path) && is_present(path.string() + "-state")) {
      if (auto moved = set_aside(id); !moved) return fail(moved);
    }
    auto engine =
        open_engine(engine_, {.uri = path,
                              .activity = node_.activity_of ? node_.activity_of(id) : nullptr,
                              .policy = is_in_directory ? kPlainPolicy : kMainPolicy});
    if (!engine) return fail(engine);
    // For an engine without files, an empty one shows list() that the database exists.
    if (!is_present(path) && !File(path, O_CREAT | O_WRONLY).is_open())
      return file_error("create", path);
    return OpenedDatabase{.engine = std::move(*engine), .snapshots = open_snapshot_files(path)};
  }

  Result<void> set_aside(DatabaseId id) override {
    const std::string path = database_path_of(node_, id);
    const auto has_files = [](const std::string& database) {
      return std::ranges::any_of(kDatabaseSuffixes,
                                 [&](const char* suffix) { return is_present(database + suffix); });
    };
    if (!has_files(path)) return {};
    std::string aside = path + ".damaged";
    for (int i = 2; has_files(aside); ++i) aside = path + ".damaged-" + std::to_string(i);
    spdlog::warn("the files of database {} of node {} cannot be used, and are kept as {}",
                 database_id_text(id), node_.id, aside);
    for (const char* suffix : kDatabaseSuffixes) {
      if (!is_present(path + suffix)) continue;
      if (auto moved = system_disk().rename(path + suffix, aside + suffix); !moved) return moved;
    }
    return sync_directory(directory_);
  }

  // Engines and repairs leave files of many names, so the directory is asked.
  Result<void> remove(DatabaseId id) override {
    const fs::path path = database_path_of(node_, id);
    // After a crash, a database file without its state would count as damaged.
    if (is_present(path)) {
      if (auto removed = system_disk().remove(path); !removed) return removed;
      if (auto synced = sync_directory(directory_); !synced) return synced;
    }
    auto names = names_in(directory_);
    if (!names) return fail(names);
    const std::string prefix = path.filename();
    std::erase_if(*names, [&](const std::string& name) { return !name.starts_with(prefix); });
    for (const std::string& name : *names) {
      if (auto removed = system_disk().remove(directory_ / name); !removed) return removed;
    }
    return names->empty() ? Result<void>() : sync_directory(directory_);
  }

  Result<std::vector<DatabaseId>> list() override {
    const auto names = names_in(directory_);
    if (!names) return fail(names);
    std::vector<DatabaseId> ids;
    for (const std::string& name : *names) {
      if (const auto id = database_of_file(name)) ids.push_back(*id);
    }
    std::ranges::sort(ids);
    ids.erase(std::ranges::unique(ids).begin(), ids.end());
    return ids;
  }

  std::uint64_t bytes(DatabaseId id) override {
    return system_disk().size_of(database_path_of(node_, id)).value_or(0);
  }

  std::uint64_t disk_bytes(DatabaseId id) override {
    const std::string path = database_path_of(node_, id);
    std::uint64_t sum = 0;
    for (const char* suffix : kDatabaseSuffixes)
      sum += system_disk().size_of(database_file(path, suffix)).value_or(0);
    return sum;
  }

  // If this fails, the damage is found again when its page is read.
  void mark_unusable(DatabaseId id, bool is_unusable) override {
    if (is_unusable == is_marked_unusable(id)) return;
    const bool is_changed = is_unusable ? File(mark_of(id), O_CREAT | O_WRONLY).is_open()
                                        : system_disk().remove(mark_of(id)).has_value();
    if (is_changed) std::ignore = sync_directory(directory_);
  }

  bool is_marked_unusable(DatabaseId id) override { return is_present(mark_of(id)); }

  Disk& disk() override { return system_disk(); }
  fs::path catalog_file() const override { return catalog_file_of(node_); }

 private:
  fs::path mark_of(DatabaseId id) const {
    return with_suffix(database_path_of(node_, id), ".quarantined");
  }

  const std::string engine_;
  const NodeConfig node_;
  const fs::path directory_;
  std::atomic<bool> has_durable_directory_ = false;
};

}  // namespace

fs::path catalog_file_of(const NodeConfig& node) {
  return node.database + "-catalog";
}

fs::path databases_directory_of(const NodeConfig& node) {
  return node.database + "-databases";
}

fs::path database_path_of(const NodeConfig& node, DatabaseId id) {
  if (id == kMainDatabase) return node.database;
  return databases_directory_of(node) / database_id_text(id).append(kDatabaseExtension);
}

std::shared_ptr<DatabaseStore> open_node_databases(const std::string& engine,
                                                   const NodeConfig& node) {
  // It is missing only if the engine keeps no files. A failure shows when the catalog is written.
  [[maybe_unused]] const std::error_code ignored =
      create_durable_directories(directory_of(node.database));
  return std::make_shared<NodeDatabases>(engine, node);
}

Result<FilesByDatabase> list_database_files(const NodeConfig& node) {
  const fs::path directory = databases_directory_of(node);
  const auto names = names_in(directory);
  if (!names) return fail(names);
  FilesByDatabase files;
  for (const std::string& name : *names) {
    if (const auto id = database_of_file(name)) files[*id].push_back(directory / name);
  }
  return files;
}

// The directory of the databases stays, because it may be a link or a mount point.
Result<fs::path> set_database_files_aside(const NodeConfig& node, Instance instance,
                                          const FilesByDatabase& files) {
  fs::path aside = databases_directory_of(node) / ("before-" + to_text(instance));
  if (files.empty()) return aside;
  if (auto created = create_durable_directory(aside); !created) return fail(created);
  for (const auto& [id, paths] : files) {
    for (const fs::path& path : paths) {
      if (auto moved = system_disk().rename(path, aside / path.filename()); !moved)
        return fail(moved);
    }
  }
  if (auto synced = sync_directory(aside); !synced) return fail(synced);
  if (auto synced = sync_directory(directory_of(aside)); !synced) return fail(synced);
  return aside;
}

Result<void> set_node_databases_aside(const NodeConfig& node, Instance instance) {
  const auto files = list_database_files(node);
  if (!files) return fail(files);
  const auto aside = set_database_files_aside(node, instance, *files);
  if (!aside) return fail(aside);
  if (!files->empty()) {
    spdlog::warn(
        "node {} has a new log, so it does not use its former databases; they are kept in {}",
        node.id, aside->string());
  }
  const std::string catalog = catalog_file_of(node);
  if (!is_present(catalog)) return {};
  if (auto moved = system_disk().rename(catalog, catalog + ".before-" + to_text(instance)); !moved)
    return moved;
  return sync_directory(directory_of(catalog));
}

}  // namespace quorate
