#include "engines/sqlite/pages/files/spill_file.hpp"

#include <algorithm>
#include <utility>

#include "base/files/file.hpp"
#include "core/runtime/contention.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate::pages {
namespace {

// A multiple of every page size, so no page lies across the end of the memory.
constexpr std::size_t kSpillBlockBytes = CacheShare::kStepBytes;
// The commits of other databases wait for each sync. A small transaction needs none.
constexpr std::uint64_t kContendedSyncBytes = 1024UL * 1024;

}  // namespace

void SpillFile::grow_memory(std::uint64_t bytes) {
  while (!file_ && memory_bytes_ < std::min<std::uint64_t>(bytes, max_memory_bytes_)) {
    const std::size_t more = std::min(kSpillBlockBytes, max_memory_bytes_ - memory_bytes_);
    if (!share_.grow_to(memory_bytes_ + more)) return;
    // Most transactions need only a little of the first block.
    memory_.emplace_back().reserve(memory_bytes_ == 0 ? 0 : more);
    memory_bytes_ += more;
  }
}

void SpillFile::write(std::uint64_t at, std::string_view bytes) {
  const std::uint64_t before = std::exchange(size_, std::max(size_, at + bytes.size()));
  grow_memory(size_);
  while (at < memory_bytes_ && !bytes.empty()) {
    std::string& block = memory_[at / kSpillBlockBytes];
    const std::size_t offset = at % kSpillBlockBytes;
    const std::string_view first =
        bytes.substr(0, std::min(kSpillBlockBytes - offset, memory_bytes_ - at));
    if (offset > block.size()) block.resize(offset);
    block.replace(offset, first.size(), first);
    at += first.size();
    bytes.remove_prefix(first.size());
  }
  if (bytes.empty()) return;
  if (!file_) {
    const std::filesystem::path name = with_suffix(database_, ".draft");
    auto opened = system_disk().open(name, Disk::Access::start_over);
    throw_if_failed(opened);
    file_ = std::move(*opened);
    throw_if_failed(system_disk().remove(name));
  }
  throw_if_failed(file_->write(at - memory_bytes_, bytes));
  const std::uint64_t step =
      size_ > max_memory_bytes_ && process_contention.exists() ? kContendedSyncBytes : kSyncBytes;
  if (size_ / step > before / step) throw_if_failed(file_->sync());
}

void SpillFile::read(std::uint64_t at, std::size_t size, std::string& bytes) {
  if (at >= memory_bytes_) return throw_if_failed(file_->read(at - memory_bytes_, size, bytes));
  bytes.clear();
  for (const std::size_t end = std::min(at + size, memory_bytes_); at < end;) {
    std::string& block = memory_[at / kSpillBlockBytes];
    const std::size_t offset = at % kSpillBlockBytes;
    const std::size_t count = std::min(kSpillBlockBytes - offset, end - at);
    // A journal has gaps before its headers.
    if (offset + count > block.size()) block.resize(offset + count);
    bytes.append(block, offset, count);
    at += count;
  }
  if (bytes.size() == size) return;
  std::string rest;
  throw_if_failed(file_->read(0, size - bytes.size(), rest));
  bytes += rest;
}

void SpillFile::clear() {
  size_ = 0;
  file_.reset();
  if (memory_bytes_ <= kept_bytes_) return;
  memory_.clear();
  memory_bytes_ = 0;
  share_.shrink_to(0);
}

}  // namespace quorate::pages
