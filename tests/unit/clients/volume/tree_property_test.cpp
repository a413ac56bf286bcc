// Applies random operations to a tree and to a local directory, while another host follows and
// takes over. QUORATE_TREE_SEEDS sets the number of seeds.
#include <doctest/doctest.h>

#include <array>
#include <random>

#include "base/files/file.hpp"
#include "tests/unit/clients/volume/tree_host.hpp"

namespace quorate::volume {
namespace {

class TreeTrial {
 public:
  explicit TreeTrial(unsigned seed) : random_(seed) { owner_->own(options_); }

  void run_one_ownership() {
    for (int step = 0; step < 250; ++step) {
      change_names();
      change_bytes_of(any_path());
      if (below(5) == 0) REQUIRE(owner_->shipper->wait_for_all());
      if (below(3) == 0) REQUIRE(standby_->follower->advance());
      if (below(300) == 0) volume_.forget_removals();
      if (below(300) == 0) standby_->stand_by();
      if (below(500) == 0) volume_.loses_response = true;
    }
    compare("");
    REQUIRE(owner_->shipper->wait_for_all());
    owner_->stand_by();
    std::swap(owner_, standby_);
    owner_->own(options_);
    for (const auto& entry : std::filesystem::recursive_directory_iterator(model_.path)) {
      const std::string path = entry.path().lexically_relative(model_.path);
      if (!entry.is_directory() && (path.contains('l') || path.starts_with("a/b")))
        std::filesystem::remove(entry.path());
    }
    compare("");
  }

 private:
  using Path = std::filesystem::path;

  std::size_t below(std::size_t end) { return random_() % end; }
  std::size_t any_size() { return below(4) == 0 ? below(4) * kBlockBytes : below(3 * kBlockBytes); }

  // Its parent is a directory.
  Path any_path() {
    Path path;
    do {
      path /= std::string(1, "abcdl"[below(5)]);
    } while (std::filesystem::is_directory(model_.path / path) && below(3) > 0);
    return path;
  }

  void change_names() {
    const Path from = any_path();
    const Path to = any_path();
    const Path real = model_.path / from;
    const Path real_to = model_.path / to;
    const FileName name{owner_->inode_of(from.parent_path()), from.filename()};
    const FileName other{owner_->inode_of(to.parent_path()), to.filename()};
    VolumeTree& tree = *owner_->tree;
    const auto agree = [&](const auto& result, const auto& system_call) {
      const int expected = system_call() == 0 ? 0 : errno;
      REQUIRE_MESSAGE((result ? 0 : result.error()) == expected, from.string(), " ", to.string());
    };
    const std::size_t choice = below(10);
    if (choice < 2) {
      agree(tree.create(name.directory, name.name, {.mode = S_IFREG | 0600}),
            [&] { return ::mknod(real.c_str(), S_IFREG | 0600, 0); });
    } else if (choice == 2) {
      agree(tree.create(name.directory, name.name, {.mode = S_IFDIR | 0700}),
            [&] { return ::mkdir(real.c_str(), 0700); });
    } else if (choice == 3) {
      tree.forget(owner_->inode_of(from), below(3));
      agree(tree.unlink(name.directory, name.name), [&] { return ::unlink(real.c_str()); });
    } else if (choice == 4) {
      agree(tree.remove_directory(name.directory, name.name),
            [&] { return ::rmdir(real.c_str()); });
    } else if (choice == 5) {
      agree(tree.link(owner_->inode_of(from), other.directory, other.name),
            [&] { return ::link(real.c_str(), real_to.c_str()); });
    } else {
      const unsigned flags = std::array{0, RENAME_NOREPLACE, RENAME_EXCHANGE}[below(3)];
      agree(tree.rename(name.directory, name.name, other.directory, other.name, flags),
            [&] { return ::renameat2(AT_FDCWD, real.c_str(), AT_FDCWD, real_to.c_str(), flags); });
    }
  }

  void change_bytes_of(const Path& path) {
    const File real(model_.path / path, O_RDWR);
    if (!real.is_open()) return;
    const InodeId inode = owner_->inode_of(path);
    const std::size_t offset = 2 * any_size();
    const std::size_t choice = below(5);
    if (choice == 0) {
      REQUIRE(owner_->tree->change_status(inode, {.size = offset}));
      std::filesystem::resize_file(model_.path / path, offset);
      return;
    }
    const char filling = static_cast<char>(choice == 1 ? 0 : below(16));
    const std::string bytes(std::max<std::size_t>(1, any_size()), filling);
    if (choice == 1) {
      REQUIRE(owner_->tree->allocate(inode, FALLOC_FL_ZERO_RANGE, offset, bytes.size()));
    } else {
      REQUIRE(owner_->tree->write(inode, offset, bytes).value() == bytes.size());
    }
    REQUIRE(::pwrite(real.descriptor(), bytes.data(), bytes.size(), static_cast<off_t>(offset)) ==
            std::ssize(bytes));
  }

  void compare(const Path& path) {
    INFO(path.string());
    const Path real = model_.path / path;
    const auto status = owner_->tree->status(owner_->inode_of(path));
    REQUIRE(status);
    if (!std::filesystem::is_directory(real)) {
      std::string bytes;
      REQUIRE(read_at(File(real, O_RDONLY), 0, std::filesystem::file_size(real), bytes));
      REQUIRE((owner_->get(path) == bytes));
      REQUIRE(status->st_nlink == std::filesystem::hard_link_count(real));
      return;
    }
    std::size_t entries = 2;
    std::size_t links = 2;
    for (const auto& entry : std::filesystem::directory_iterator(real)) {
      compare(path / entry.path().filename());
      ++entries;
      if (entry.is_directory()) ++links;
    }
    std::size_t listed = 0;
    REQUIRE(owner_->tree->list(status->st_ino, 0, [&](const ListedName&) { return ++listed > 0; }));
    REQUIRE(listed == entries);
    REQUIRE(status->st_nlink == links);
  }

  std::mt19937 random_;
  const TreeOptions options_{.local_patterns = {"l*", "a/b"}};
  TemporaryDirectory model_;
  MemoryVolume volume_;
  std::unique_ptr<TreeHost> owner_ = std::make_unique<TreeHost>(volume_);
  std::unique_ptr<TreeHost> standby_ = std::make_unique<TreeHost>(volume_);
};

TEST_CASE("a volume's tree behaves as a local directory, across takeovers") {
  const char* const seeds = std::getenv("QUORATE_TREE_SEEDS");
  for (unsigned seed = 0; seed < (seeds == nullptr ? 4 : std::stoul(seeds)); ++seed) {
    CAPTURE(seed);
    TreeTrial trial(seed);
    for (int ownership = 0; ownership < 4; ++ownership) trial.run_one_ownership();
  }
}

}  // namespace
}  // namespace quorate::volume
