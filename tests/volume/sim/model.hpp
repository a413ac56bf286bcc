// What the application expects its files to be. Each of its threads has names of its own in the
// root directory, which begin with the thread's number.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <string>

#include "base/util/digest.hpp"
#include "clients/volume/tree/volume_tree.hpp"

namespace quorate::volume::simulation {

inline constexpr std::size_t kThreads = 3;
inline constexpr const char* kModelAttribute = "user.note";

struct ModelFile {
  std::uint32_t mode = 0;
  // Or the target of a symbolic link. Of a WAL that bypasses FUSE, only the page that counts.
  std::string bytes = {};
  std::string attribute = {};

  void write(std::uint64_t offset, std::string_view written);
};

// Hard links share their file.
using ModelFiles = std::map<std::string, std::shared_ptr<ModelFile>>;

Digest fingerprint(const ModelFiles& files);
OrErrno<std::array<ModelFiles, kThreads>> read_model(VolumeTree& tree);

}  // namespace quorate::volume::simulation
