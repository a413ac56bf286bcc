#include "clients/volume/kernel/mapping_writer.hpp"

#include "base/files/file.hpp"
#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {
namespace {

// With the commit that follows, a change reaches the cluster well within a second.
constexpr std::chrono::milliseconds kWriteBackPause{250};

}  // namespace

Result<void> MappingWriter::tend() {
  const SteadyTime now = SteadyTime::clock::now();
  if (now < due_) return {};
  due_ = now + kWriteBackPause;
  if (helper_.has_ended()) {
    return fail(ErrorCode::io_error,
                "The helper that writes back mapped files has ended, so this host stops.");
  }
  if (!calls_.mappable_files().empty()) helper_.begin_write_back();
  return {};
}

Result<void> MappingWriter::finish(SteadyTime deadline) {
  Result<void> result;
  for (const InodeId inode : calls_.mappable_files()) {
    const int error = write_file(inode, deadline);
    if (error == 0 || !result) continue;
    const std::string path = escaped_name(path_in_tree(calls_.tree(), inode));
    errno = error;
    result = file_error("write back the mapped pages of", path);
  }
  return result;
}

// Without a command, programs may still rename and remove files.
int MappingWriter::write_file(InodeId inode, SteadyTime deadline) const {
  VolumeTree& tree = calls_.tree();
  int error = 0;
  for (std::string tried; !tree.is_local(inode);) {
    std::string path = path_in_tree(tree, inode);
    if (path == tried) return error;
    error = helper_.run(FileHelper::Job::write_back, inode, path, deadline);
    if (error == 0) break;
    tried = std::move(path);
  }
  return 0;
}

}  // namespace quorate::volume
