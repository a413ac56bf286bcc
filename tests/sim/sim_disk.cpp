#include "tests/sim/sim_disk.hpp"

#include <algorithm>
#include <utility>

namespace quorate::sim {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kSectorBytes = 512;

}  // namespace

void SimDisk::Content::touch(std::size_t from, std::size_t to) {
  if (dirty_from == dirty_to) dirty_from = dirty_to = from;
  dirty_from = std::min(dirty_from, from);
  dirty_to = std::max(dirty_to, to);
}

// Writes the dirty sectors for which `arrives` returns true. The others are no longer dirty either,
// and will never be written.
void SimDisk::Content::store(std::function<bool()> arrives) {
  if (stored.size() != shown.size() && arrives()) stored.resize(shown.size());
  const std::size_t end = std::min({dirty_to, shown.size(), stored.size()});
  for (std::size_t at = dirty_from - dirty_from % kSectorBytes; at < end; at += kSectorBytes) {
    const std::size_t size = std::min(kSectorBytes, end - at);
    if (arrives()) stored.replace(at, size, shown, at, size);
  }
  dirty_from = dirty_to = 0;
}

class SimDisk::File final : public DiskFile {
 public:
  File(SimDisk& disk, fs::path path, std::shared_ptr<Content> content)
      : disk_(disk), path_(std::move(path)), content_(std::move(content)) {}

  Result<std::uint64_t> size() const override { return content_->shown.size(); }

  Result<void> read(std::uint64_t at, std::size_t size, std::string& bytes) const override {
    bytes = at < content_->shown.size() ? content_->shown.substr(at, size) : std::string();
    if (!bytes.empty() && disk_.misreads(path_, size)) bytes[bytes.size() / 2] ^= 1;
    return {};
  }

  Result<void> write(std::uint64_t at, std::span<const std::string_view> parts) override {
    for (const std::string_view part : parts) {
      if (part.empty()) continue;
      if (auto taken = allocate(at, part.size()); !taken) return taken;
      if (content_->shown.size() < at + part.size()) content_->shown.resize(at + part.size());
      content_->shown.replace(at, part.size(), part);
      content_->touch(at, at + part.size());
      at += part.size();
    }
    return {};
  }

  Result<void> allocate(std::uint64_t at, std::uint64_t size) override {
    if (at + size <= content_->allocated) return {};
    if (disk_.is_full)
      return fail(ErrorCode::disk_full, "simulated: no space left for " + path_.string());
    content_->allocated = at + size;
    return {};
  }

  Result<void> sync() override {
    const bool fails = std::exchange(disk_.next_sync_fails, false) || disk_.all_syncs_fail;
    // If the sync fails, often nothing at all is written.
    const int arriving = disk_.random_.chance(700) ? 0 : 500;
    content_->store([&] { return !fails || disk_.random_.chance(arriving); });
    if (fails) return fail(ErrorCode::io_error, "simulated: cannot sync " + path_.string());
    return {};
  }

 private:
  SimDisk& disk_;
  const fs::path path_;
  const std::shared_ptr<Content> content_;
};

Result<std::unique_ptr<DiskFile>> SimDisk::open(const fs::path& path, Access access) {
  const auto found = names_.find(path);
  std::shared_ptr<Content> content = found == names_.end() ? nullptr : found->second;
  if (content == nullptr) {
    if (access == Access::read)
      return fail(ErrorCode::io_error, "simulated: no file " + path.string());
    if (!has_free_inodes || is_full)
      return fail(ErrorCode::disk_full, "simulated: no free inode for " + path.string());
    content = std::make_shared<Content>();
    change_name({.path = path, .content = content});
  }
  if (access == Access::start_over) {
    content->shown.clear();
    content->touch(0, 0);
    content->allocated = 0;
  }
  return std::make_unique<File>(*this, path, std::move(content));
}

std::optional<std::uint64_t> SimDisk::size_of(const fs::path& path) {
  const auto found = names_.find(path);
  if (found == names_.end()) return std::nullopt;
  return found->second->shown.size();
}

Result<std::vector<std::string>> SimDisk::list(const fs::path& directory) {
  std::vector<std::string> names;
  for (const auto& [path, content] : names_) {
    if (path.parent_path() == directory) names.push_back(path.filename().string());
  }
  return names;
}

void SimDisk::apply(const NameChange& change, Names& names) {
  if (change.content == nullptr) {
    names.erase(change.path);
  } else {
    names[change.path] = change.content;
  }
  names.erase(change.former);
}

void SimDisk::change_name(NameChange change) {
  apply(change, names_);
  pending_names_.push_back(std::move(change));
}

Result<void> SimDisk::rename(const fs::path& from, const fs::path& to) {
  const auto found = names_.find(from);
  if (found == names_.end())
    return fail(ErrorCode::io_error, "simulated: no file " + from.string());
  change_name({.path = to, .content = found->second, .former = from});
  return {};
}

Result<void> SimDisk::remove(const fs::path& path) {
  if (names_.contains(path)) change_name({.path = path, .content = nullptr});
  return {};
}

Result<void> SimDisk::sync_directory(const fs::path&) {
  for (const NameChange& change : std::exchange(pending_names_, {})) apply(change, stored_names_);
  return {};
}

Result<std::shared_ptr<void>> SimDisk::lock_directory(const fs::path& directory) {
  std::weak_ptr<void>& holder = occupied_[directory];
  if (!holder.expired())
    return fail(ErrorCode::io_error, "simulated: another process uses " + directory.string());
  auto held = std::make_shared<int>();
  holder = held;
  return held;
}

void SimDisk::cut_power() {
  const auto kept = random_.between(0, static_cast<std::int64_t>(pending_names_.size()));
  pending_names_.resize(static_cast<std::size_t>(kept));
  [[maybe_unused]] const auto stored = sync_directory({});
  names_ = stored_names_;
  for (auto& [path, content] : names_) {
    content->store([this] { return random_.chance(500); });
    content->shown = content->stored;
  }
}

void SimDisk::spoil(const fs::path& path, std::uint64_t at) {
  Content& content = *names_.at(path);
  content.shown.at(at) ^= 0x10;
  content.stored.at(at) ^= 0x10;
}

SimDisk::Image SimDisk::image() const {
  Image image;
  for (const auto& [path, content] : names_) image[path] = content->shown;
  return image;
}

void SimDisk::put_back(const Image& image) {
  wipe();
  for (const auto& [path, bytes] : image)
    names_[path] = std::make_shared<Content>(bytes, bytes, bytes.size());
  stored_names_ = names_;
}

void SimDisk::wipe() {
  names_.clear();
  stored_names_.clear();
  pending_names_.clear();
}

}  // namespace quorate::sim
