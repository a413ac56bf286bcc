// Stores the files that the cluster's settings name, in the directory DATABASE-secrets. The log is
// backed up, so it has only their names: "secret:" and a digest of the text. Files stay when their
// setting changes, because older backups still need their key.
//
// Thread-safe; blocks.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"

namespace quorate {

class SecretFiles {
 public:
  static constexpr std::size_t kMaxBytes = 256UL * 1024;

  // Each of the nodes gets a copy.
  explicit SecretFiles(std::span<const NodeConfig> nodes);
  explicit SecretFiles(const NodeConfig& node) : SecretFiles(std::span(&node, 1)) {}

  static std::string name_of(std::string_view text);
  static bool is_name(std::string_view value);

  // These are durable, and return the name. Errors: disk_full, io_error, limit_exceeded; for a
  // file, also those of read_text_file().
  Result<std::string> add(std::string_view text) const;
  Result<std::string> add_file(const std::filesystem::path& path) const;
  void remove(std::string_view name) const;

  struct Found {
    std::string path;
    std::string text;
  };
  // Returns nullopt if no copy is there and sound.
  std::optional<Found> find(std::string_view name) const;

 private:
  std::vector<std::filesystem::path> files_of(std::string_view name) const;

  std::vector<std::filesystem::path> directories_;
};

}  // namespace quorate
