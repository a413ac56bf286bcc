// Backups in a directory, such as one on another machine's disk.
#pragma once

#include <filesystem>

#include "base/util/random_number.hpp"
#include "core/cluster/membership.hpp"
#include "server/backup/stores/backup_store.hpp"

namespace quorate {

class DirectoryStore final : public BackupStore {
 public:
  explicit DirectoryStore(std::filesystem::path directory)
      : directory_(std::move(directory)), own_name_(to_text(random_number())) {}

  Result<void> put(const std::string& name, std::string_view bytes) override;
  Result<std::string> get(const std::string& name) override;
  Result<std::vector<std::string>> list(const std::string& prefix) override;
  Result<void> remove(const std::string& name) override;

 private:
  const std::filesystem::path directory_;
  // For the file that is being written. Two processes may write at the same time.
  const std::string own_name_;
};

}  // namespace quorate
