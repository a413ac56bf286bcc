#include "engines/sqlite/pages/gathered_frames.hpp"

#include "engines/sqlite/pages/page_layout.hpp"

namespace quorate {
namespace {

// SQLite's VFS writes less than 128 KiB at once.
constexpr std::size_t kMostGatheredBytes = (128UL * 1024) - 1;
// In a frame's header.
constexpr std::size_t kSizeAfterCommitField = 4;

bool is_commit_header(std::string_view bytes) {
  return bytes.size() == kFrameHeadBytes && field_at(bytes, kSizeAfterCommitField) != 0;
}

}  // namespace

GatheredFrames::GatheredFrames(sqlite3* connection, std::string& buffer) : gathered_(buffer) {
  sqlite3_file_control(connection, "main", SQLITE_FCNTL_JOURNAL_POINTER, &file_);
  if (file_ == nullptr || file_->pMethods == nullptr) return;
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

GatheredFrames& GatheredFrames::owner_of(sqlite3_file* file) {
  return *reinterpret_cast<const Methods*>(file->pMethods)->owner;
}

template <auto Method, typename... Arguments>
int GatheredFrames::after_flush(sqlite3_file* file, Arguments... arguments) {
  GatheredFrames& self = owner_of(file);
  const int code = self.flush();
  return code == SQLITE_OK ? (self.system_->*Method)(file, arguments...) : code;
}

// Once the last frame is written, SQLite shows the commit to readers without calling the file
// again. So nothing may be held back from then on. After that frame, SQLite may correct earlier
// headers.
int GatheredFrames::write(std::string_view bytes, sqlite3_int64 at) {
  const bool follows = at == at_ + std::ssize(gathered_);
  if (!follows || gathered_.size() + bytes.size() > kMostGatheredBytes) {
    if (const int code = flush(); code != SQLITE_OK) return code;
    at_ = at;
  }
  gathered_ += bytes;
  if (is_ending_) return flush();
  is_ending_ = is_commit_header(bytes);
  return SQLITE_OK;
}

int GatheredFrames::flush() {
  if (gathered_.empty()) return SQLITE_OK;
  const int code =
      system_->xWrite(file_, gathered_.data(), static_cast<int>(gathered_.size()), at_);
  at_ += std::ssize(gathered_);
  gathered_.clear();
  return code;
}

}  // namespace quorate
