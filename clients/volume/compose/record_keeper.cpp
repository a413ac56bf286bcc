#include "clients/volume/compose/record_keeper.hpp"

#include <ranges>
#include <utility>

#include "base/files/file.hpp"
#include "clients/volume/compose/definition_watch.hpp"

namespace quorate::volume {

Result<VolumeRecord> read_volume_record(CopyReader& files) {
  const OrErrno<std::string> text = files.read_file(kProjectRecordName, kMaxProjectRecordBytes);
  if (text) return VolumeRecord::parse(*text);
  errno = text.error();
  return file_error("read", kProjectRecordName);
}

Result<VolumeRecord> read_volume_record(const ProjectDirectory& top) {
  const Result<std::string> text = top.read_file(kProjectRecordName);
  return text ? VolumeRecord::parse(*text) : fail(text);
}

Result<void> RecordKeeper::load() {
  const MutexLock writing(writing_);
  Result<VolumeRecord> record = read_volume_record(files_);
  if (!record) return fail(record);
  stamp_ = stamp_of_file();
  const MutexLock lock(mutex_);
  record_ = std::move(*record);
  return {};
}

VolumeRecord RecordKeeper::all() const {
  const MutexLock lock(mutex_);
  return record_;
}

std::vector<std::string> RecordKeeper::paths() const {
  const MutexLock lock(mutex_);
  const auto paths = record_.projects | std::views::keys;
  return {paths.begin(), paths.end()};
}

Result<void> RecordKeeper::store(const std::string& path, std::optional<ProjectRecord> record) {
  MutexLock lock(mutex_);
  if (record) {
    if (record->is_proven) record_.processor = processor_of_machine();
    record_.put(path, std::move(*record));
  } else if (record_.projects.erase(path) == 0) {
    return {};
  }
  is_written_ = false;
  lock.unlock();
  return keep_file();
}

// Projects that have waited meanwhile find their changes written.
Result<void> RecordKeeper::keep_file() {
  const MutexLock writing(writing_);
  const bool is_untouched = stamp_of_file() == stamp_;
  MutexLock lock(mutex_);
  if (std::exchange(is_written_, true) && (is_untouched || record_.projects.empty())) return {};
  const std::string text = record_.text();
  lock.unlock();
  Result<void> written = top_.replace_file(kProjectRecordName, text);
  stamp_ = stamp_of_file();
  const MutexLock last_lock(mutex_);
  if (!written) is_written_ = false;
  return written;
}

std::string RecordKeeper::stamp_of_file() const {
  return volume::stamp_of_file(files_, kProjectRecordName);
}

}  // namespace quorate::volume
