// An in-memory disk that behaves as badly as real ones are allowed to. In a power failure, data
// that was written but not synced is lost, torn or kept, sector by sector. The same goes for file
// names, but in order, as with a journal. After a failed sync, readers still see the data that was
// not written, but it is never written later. Everything is determined by the random numbers given.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "base/files/disk.hpp"
#include "tests/sim/scheduler.hpp"

namespace quorate::sim {

class SimDisk final : public Disk {
 public:
  explicit SimDisk(Random& random) : random_(random) {}

  Result<std::unique_ptr<DiskFile>> open(const std::filesystem::path& path, Access access) override;
  std::optional<std::uint64_t> size_of(const std::filesystem::path& path) override;
  Result<std::vector<std::string>> list(const std::filesystem::path& directory) override;
  Result<void> rename(const std::filesystem::path& from, const std::filesystem::path& to) override;
  Result<void> remove(const std::filesystem::path& path) override;
  Result<void> sync_directory(const std::filesystem::path& directory) override;
  Result<std::shared_ptr<void>> lock_directory(const std::filesystem::path& directory) override;

  // Simulates a power failure. Open files must not be used afterwards.
  void cut_power();
  // Flips a bit of a stored file. Precondition: the file has more than `at` bytes.
  void spoil(const std::filesystem::path& path, std::uint64_t at);
  // What readers see now, as a snapshot of the file system has it.
  using Image = std::map<std::filesystem::path, std::string>;
  Image image() const;
  // Replaces everything, durably. Open files must not be used afterwards.
  void put_back(const Image& image);
  // Deletes everything.
  void wipe();
  const std::string& content(const std::filesystem::path& path) const {
    return names_.at(path)->shown;
  }

  Random& random() { return random_; }

  bool next_sync_fails = false;
  bool all_syncs_fail = false;
  bool has_free_inodes = true;
  // No file can be created, or take more space than it has.
  bool is_full = false;
  // Called for each read, with its path and size. Returns whether a bit is read wrong this time.
  std::function<bool(const std::filesystem::path&, std::size_t)> misreads =
      [](const auto&, std::size_t) { return false; };

 private:
  struct Content {
    // What readers see.
    std::string shown;
    // What remains after a power failure.
    std::string stored;
    // The disk space that was taken in advance.
    std::size_t allocated = 0;
    // The range that has not been written yet.
    std::size_t dirty_from = 0;
    std::size_t dirty_to = 0;

    void touch(std::size_t from, std::size_t to);
    void store(std::function<bool()> arrives);
  };
  using Names = std::map<std::filesystem::path, std::shared_ptr<Content>>;
  class File;

  struct NameChange {
    std::filesystem::path path;
    // Null if the name is removed.
    std::shared_ptr<Content> content;
    // The old name, if this is a rename.
    std::filesystem::path former = {};
  };

  static void apply(const NameChange& change, Names& names);
  void change_name(NameChange change);

  Random& random_;
  Names names_;
  Names stored_names_;
  // Changes that stored_names_ lacks.
  std::deque<NameChange> pending_names_;
  std::map<std::filesystem::path, std::weak_ptr<void>> occupied_;
};

}  // namespace quorate::sim
