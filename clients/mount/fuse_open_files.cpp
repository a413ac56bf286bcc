// The FUSE operations on open files. There is no fsync: the cluster is what is durable.
#include <cstdint>
#include <limits>
#include <memory>

#include "clients/mount/fuse_caller.hpp"

namespace quorate::mount {
namespace {

constexpr std::uint64_t kEndOfFile = std::numeric_limits<off_t>::max();

ByteLock byte_lock_of(const fuse_file_info& info, const struct flock& given) {
  const auto first = static_cast<std::uint64_t>(given.l_start);
  ByteLock lock{
      .owner = info.lock_owner,
      .handle = info.fh,
      .first = first,
      .last = given.l_len == 0 ? kEndOfFile : first + static_cast<std::uint64_t>(given.l_len) - 1};
  if (given.l_type == F_RDLCK) lock.type = LockType::read;
  if (given.l_type == F_WRLCK) lock.type = LockType::write;
  return lock;
}

// SQLite would report EIO as a malformed database, which some applications then delete.
void read_file(fuse_req_t request, fuse_ino_t, std::size_t size, off_t at, fuse_file_info* info) {
  const auto& file = fuse::behind_handle<OpenFile>(info);
  const Result<std::string> bytes =
      file.database->read(file.part, static_cast<std::uint64_t>(at), size);
  bytes ? fuse_reply_buf(request, bytes->data(), bytes->size()) : fuse_reply_err(request, ESTALE);
}

void write_file(fuse_req_t request, fuse_ino_t, const char* bytes, std::size_t size, off_t at,
                fuse_file_info* info) {
  const auto& file = fuse::behind_handle<OpenFile>(info);
  if (file.only_writes) return refuse_write(request);
  const Result<void> written = file.database->write(file.part, info->lock_owner,
                                                    static_cast<std::uint64_t>(at), {bytes, size});
  written ? fuse_reply_write(request, size) : fuse_reply_err(request, errno_of(written.error()));
}

// SQLite never sleeps in the kernel for a lock, so a request that may do so gets EAGAIN too.
void set_lock(fuse_req_t request, fuse_ino_t inode, fuse_file_info* info, struct flock* wanted,
              int) {
  const auto& file = fuse::behind_handle<OpenFile>(info);
  const ByteLock lock = byte_lock_of(*info, *wanted);
  // The file stays open until the request is answered.
  const auto serve = [&file, lock](FuseCaller& caller) {
    const Result<bool> is_set = file.database->set_lock(file.part, lock, caller);
    if (!is_set) return caller.reply(EIO);
    caller.reply(*is_set ? 0 : EAGAIN);
  };
  FuseCaller caller(request, inode, file);
  // The WAL index arrives as another request, so waiting for it would require a second thread.
  if (SqliteLocks::is_write_unlock(file.part, lock))
    return caller.with_mapped(format::kWalIndexHeaderBytes, serve);
  serve(caller);
}

void get_lock(fuse_req_t request, fuse_ino_t, fuse_file_info* info, struct flock* asked) {
  const auto& file = fuse::behind_handle<OpenFile>(info);
  struct flock found = {};
  found.l_type = F_UNLCK;
  if (const auto held = file.database->find_conflict(file.part, byte_lock_of(*info, *asked))) {
    found.l_type = held->type == LockType::write ? F_WRLCK : F_RDLCK;
    found.l_start = static_cast<off_t>(held->first);
    found.l_len = held->last == kEndOfFile ? 0 : static_cast<off_t>(held->last - held->first + 1);
  }
  fuse_reply_lock(request, &found);
}

}  // namespace

void add_file_operations(fuse_lowlevel_ops& operations) {
  FuseCaller::add_operation(operations);
  operations.read = read_file;
  operations.write = write_file;
  operations.setlk = set_lock;
  operations.getlk = get_lock;
  operations.flush = [](fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
    const auto& file = fuse::behind_handle<OpenFile>(info);
    FuseCaller caller(request, inode, file);
    file.database->drop_locks_of_owner(file.part, info->lock_owner, info->fh, caller);
    fuse_reply_err(request, 0);
  };
  // An OFD lock belongs to the open file, and no flush names its owner.
  operations.release = [](fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
    const std::unique_ptr<OpenFile> file(&fuse::behind_handle<OpenFile>(info));
    FuseCaller caller(request, inode, *file);
    file->database->drop_locks_of_handle(file->part, info->fh, caller);
    fuse_reply_err(request, 0);
  };
}

}  // namespace quorate::mount
