#include "engines/sqlite/pages/spill_file.hpp"

#include <algorithm>
#include <utility>

#include "core/storage/file.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"

namespace quorate {

void SpillFile::write(std::uint64_t at, std::string_view bytes) {
  const std::uint64_t before = std::exchange(size_, std::max(size_, at + bytes.size()));
  if (at < memory_bytes_) {
    const std::string_view first = bytes.substr(0, memory_bytes_ - at);
    if (at + first.size() > memory_.size()) memory_.resize(at + first.size());
    first.copy(&memory_[at], first.size());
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
  if (size_ / kSyncBytes > before / kSyncBytes) throw_if_failed(file_->sync());
}

void SpillFile::read(std::uint64_t at, std::size_t size, std::string& bytes) {
  if (at >= memory_bytes_) return throw_if_failed(file_->read(at - memory_bytes_, size, bytes));
  bytes.assign(memory_, at, size);
  if (bytes.size() == size) return;
  std::string rest;
  throw_if_failed(file_->read(0, size - bytes.size(), rest));
  bytes += rest;
}

void SpillFile::clear() {
  size_ = 0;
  file_.reset();
  if (memory_.size() > kept_bytes_) std::string().swap(memory_);
}

}  // namespace quorate
