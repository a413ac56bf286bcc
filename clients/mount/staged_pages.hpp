// Pages of other hosts that wait in a file until a helper writes them. Each has its number in 4
// bytes before it, and replaces earlier ones with that number.
//
// Threads: one at a time. Errors: disk_full, io_error.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "clients/mount/cache_file.hpp"
#include "clients/mount/wal_frames.hpp"

namespace quorate::mount {

class StagedPages {
 public:
  // The file is created with the first page, and removed with this object.
  explicit StagedPages(std::filesystem::path path) : path_(std::move(path)) {}
  ~StagedPages() {
    if (file_) ::unlink(path_.c_str());
  }
  StagedPages(const StagedPages&) = delete;
  StagedPages& operator=(const StagedPages&) = delete;

  const std::filesystem::path& path() const { return path_; }
  bool empty() const { return checksums_.empty(); }
  std::uint64_t size() const { return size_; }
  std::optional<std::uint64_t> checksum(PageNumber page) const {
    const auto found = checksums_.find(page);
    return found == checksums_.end() ? std::nullopt : std::optional(found->second);
  }

  Result<void> put(PageNumber page, std::string_view bytes) {
    if (!file_) {
      Result<CacheFile> created = CacheFile::open(path_, Disk::Access::start_over);
      if (!created) return fail(created);
      file_.emplace(std::move(*created));
    }
    std::string record(sizeof(page), '\0');
    format::set_field(record, 0, sizeof(page), page);
    record += bytes;
    if (auto written = file_->write(size_, record); !written) return written;
    size_ += record.size();
    checksums_[page] = common_checksum(page, bytes);
    return {};
  }

 private:
  const std::filesystem::path path_;
  std::optional<CacheFile> file_;
  std::uint64_t size_ = 0;
  std::unordered_map<PageNumber, std::uint64_t> checksums_;
};

}  // namespace quorate::mount
