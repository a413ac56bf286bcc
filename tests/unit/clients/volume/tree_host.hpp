// A cache with a follower, or with a tree and its shipper.
#pragma once

#include <functional>

#include "clients/volume/sync/follower.hpp"
#include "clients/volume/sync/shipper.hpp"
#include "tests/unit/clients/volume/memory_volume.hpp"
#include "tests/unit/temporary_directory.hpp"

namespace quorate::volume {

struct TreeHost {
  explicit TreeHost(MemoryVolume& followed) : volume(followed) { stand_by(); }

  void stand_by() {
    shipper.reset();
    tree.reset();
    follower = create_follower(cache, volume);
  }

  void own(const TreeOptions& options = {}) {
    volume.edit([](VolumeState& state) { state.owner.mount = ++state.version; });
    const Result<VolumeState> state = follower->catch_up();
    if (!state) throw std::runtime_error(state.error().message);
    tree = follower->into_tree(options);
    const auto on_failure = [this](const ShippingFailure& cause) {
      failure = cause;
      has_failed = true;
      if (releases_on_failure) shipper->release();
    };
    shipper =
        create_shipper(*tree, volume, {.mount = state->owner.mount, .on_failure = on_failure});
  }

  // Returns 0 if there is none.
  InodeId inode_of(const std::filesystem::path& path) const {
    InodeId inode = kRootInode;
    for (const auto& name : path) {
      const auto found = tree->find(inode, name.string());
      inode = found ? found->st_ino : 0;
    }
    return inode;
  }

  InodeId make(const std::filesystem::path& path, std::uint32_t type) const {
    return tree
        ->create(inode_of(path.parent_path()), path.filename().string(), {.mode = type | 0700})
        .value()
        .st_ino;
  }

  InodeId put(const std::filesystem::path& path, std::string_view bytes) const {
    const InodeId inode = make(path, S_IFREG);
    for (std::size_t at = 0; at < bytes.size();)
      at += tree->write(inode, at, bytes.substr(at)).value();
    return inode;
  }

  std::string get(const std::filesystem::path& path) const {
    return tree->read(inode_of(path), 0, SIZE_MAX).value();
  }

  MemoryVolume& volume;
  TemporaryDirectory directory;
  VolumeCache cache = VolumeCache::open(directory.path / "cache", directory.path / "files").value();
  ShippingFailure failure;
  std::atomic<bool> has_failed = false;
  std::atomic<bool> releases_on_failure = true;
  std::unique_ptr<Follower> follower;
  std::unique_ptr<VolumeTree> tree;
  std::unique_ptr<Shipper> shipper;
};

}  // namespace quorate::volume
