#include "engines/sqlite/pages/files/gathered_frames.hpp"

#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/layout/page_layout.hpp"

namespace quorate::pages {
namespace {

// SQLite's VFS writes less than 128 KiB at once.
constexpr std::size_t kMostGatheredBytes = (128UL * 1024) - 1;

// Returns the field szPage of the WAL index (https://sqlite.org/walformat.html), or 0.
std::uint32_t page_bytes_in_wal(sqlite3* connection) {
  constexpr int kRegionBytes = 32 * 1024;
  constexpr std::size_t kPageSizeHalfWord = 7;
  sqlite3_file* file = nullptr;
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_FILE_POINTER, &file);
  volatile void* index = nullptr;
  if (file->pMethods->xShmMap(file, 0, kRegionBytes, 0, &index) != SQLITE_OK || index == nullptr)
    return 0;
  const std::uint32_t size = static_cast<volatile std::uint16_t*>(index)[kPageSizeHalfWord];
  return size == 1 ? 65'536 : size;
}

}  // namespace

GatheredFrames::GatheredFrames(sqlite3* connection, std::string& buffer) : gathered_(buffer) {
  if (sqlite3_txn_state(connection, "main") != SQLITE_TXN_WRITE) return;
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_JOURNAL_POINTER, &file_);
  if (file_ == nullptr || file_->pMethods == nullptr) return;
  layout_.page_bytes = page_bytes_in_wal(connection);
  if (layout_.page_bytes == 0) return;
  gathered_.reserve(kMostGatheredBytes);
  system_ = file_->pMethods;
  methods_ = {.replaced = *system_, .owner = this};
  sqlite3_io_methods& replaced = methods_.replaced;
  replaced.xWrite = [](sqlite3_file* file, const void* bytes, int size, sqlite3_int64 at) {
    return owner_of(file).write({static_cast<const char*>(bytes), static_cast<std::size_t>(size)},
                                at);
  };
  replaced.xRead = after_flush<&sqlite3_io_methods::xRead>;
  replaced.xTruncate = after_flush<&sqlite3_io_methods::xTruncate>;
  replaced.xSync = after_flush<&sqlite3_io_methods::xSync>;
  replaced.xFileSize = after_flush<&sqlite3_io_methods::xFileSize>;
  file_->pMethods = &replaced;
}

GatheredFrames::~GatheredFrames() {
  gathered_.clear();
  if (system_ != nullptr) file_->pMethods = system_;
}

void GatheredFrames::check_written() const {
  if (!gathered_.empty()) throw_damage("a commit has not reached the WAL");
}

GatheredFrames& GatheredFrames::owner_of(sqlite3_file* file) {
  return *reinterpret_cast<const Methods*>(file->pMethods)->owner;
}

template <auto Method, typename... Arguments>
int GatheredFrames::after_flush(sqlite3_file* file, Arguments... arguments) {
  GatheredFrames& self = owner_of(file);
  const int code = self.flush();
  return code == SQLITE_OK ? (self.system_->*Method)(file, arguments...) : code;
}

// Once all bytes of the commit frame are written, any write may be the last before SQLite shows the
// commit to readers. So nothing is held back from then on.
int GatheredFrames::write(std::string_view bytes, sqlite3_int64 at) {
  const bool follows = at == at_ + std::ssize(gathered_);
  if (!follows || gathered_.size() + bytes.size() > kMostGatheredBytes) {
    if (const int code = flush(); code != SQLITE_OK) return code;
    at_ = at;
  }
  gathered_ += bytes;
  const format::WalWrite received{.at = static_cast<std::uint64_t>(at), .bytes = bytes};
  received_.add(received.range());
  if (!marked_) marked_ = layout_.commit_frame_in(received);
  return marked_ && received_.has_all(layout_.all_of(*marked_)) ? flush() : SQLITE_OK;
}

int GatheredFrames::flush() {
  if (gathered_.empty()) return SQLITE_OK;
  const int code =
      system_->xWrite(file_, gathered_.data(), static_cast<int>(gathered_.size()), at_);
  at_ += std::ssize(gathered_);
  gathered_.clear();
  return code;
}

}  // namespace quorate::pages
