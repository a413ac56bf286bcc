// The owner's copy of the volume's record, which all projects change.
//
// Threads: any. Changes wait for their commit, one at a time.
#pragma once

#include "base/util/checked_mutex.hpp"
#include "clients/volume/compose/project_directory.hpp"
#include "clients/volume/compose/project_record.hpp"
#include "clients/volume/tree/copy_reader.hpp"

namespace quorate::volume {

// Errors: corrupt; io_error.
Result<VolumeRecord> read_volume_record(CopyReader& files);
// The same for a directory without a volume.
Result<VolumeRecord> read_volume_record(const ProjectDirectory& top);

class RecordKeeper {
 public:
  // `files` outlives it.
  RecordKeeper(const std::filesystem::path& top, CopyReader& files) : top_(top), files_(files) {}

  Result<void> load() EXCLUDES(mutex_) EXCLUDES(writing_);
  VolumeRecord all() const EXCLUDES(mutex_);
  std::vector<std::string> paths() const EXCLUDES(mutex_);
  // nullopt removes the project. After an error, keep_file() tries again.
  Result<void> store(const std::string& path, std::optional<ProjectRecord> record) EXCLUDES(mutex_)
      EXCLUDES(writing_);
  // Writes the file again if it is gone or changed, as after `git clean`. Cheap otherwise.
  Result<void> keep_file() EXCLUDES(mutex_) EXCLUDES(writing_);

 private:
  std::string stamp_of_file() const;

  const ProjectDirectory top_;
  CopyReader& files_;
  mutable Mutex mutex_;
  VolumeRecord record_ GUARDED_BY(mutex_);
  bool is_written_ GUARDED_BY(mutex_) = true;
  Mutex writing_;
  std::string stamp_ GUARDED_BY(writing_);
};

}  // namespace quorate::volume
