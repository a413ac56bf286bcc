// The FUSE operations on names and attributes.
#include <sys/statvfs.h>

#include <atomic>
#include <ctime>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "clients/mount/fuse_request.hpp"

namespace quorate::mount {
namespace {

// All changes pass through the kernel, so it may keep what it knows of an open database.
constexpr double kForeverSeconds = 1e6;
constexpr double kNameSeconds = 1;

Part part_of(fuse_ino_t inode) {
  return static_cast<Part>(inode & ((1U << kPartBits) - 1));
}

std::pair<std::string, Part> split_name(std::string name) {
  for (const auto& [suffix, part] : {std::pair("-wal", Part::wal), std::pair("-shm", Part::shm)}) {
    if (name.ends_with(suffix)) return {name.substr(0, name.rfind('-')), part};
  }
  return {std::move(name), Part::database};
}

// Replies if the user is not admitted.
bool admits(fuse_req_t request) {
  const uid_t user = fuse_req_ctx(request)->uid;
  if (user == ::getuid() || files_of(request).users.contains(user)) return true;
  fuse_reply_err(request, EACCES);
  return false;
}

void reply_failure(fuse_req_t request, std::string_view name, const Error& error) {
  const bool is_absent = error.code == ErrorCode::not_found;
  if (!is_absent) spdlog::warn("{}: cannot open: {}", name, error.message);
  const int other = error.code == ErrorCode::not_permitted ? EACCES : errno_of(error);
  const int code = error.code == ErrorCode::malformed_request ? EINVAL : other;
  fuse_reply_err(request, is_absent ? ENOENT : code);
}

struct stat with_owner(const FuseFiles& files, struct stat status, mode_t mode) {
  // Other users are checked when they open a file.
  status.st_mode = files.users.empty() ? mode & ~(S_IRWXG | S_IRWXO) : mode;
  status.st_nlink = 1;
  status.st_uid = files.users.empty() ? ::getuid() : *files.users.begin();
  status.st_gid = ::getgid();
  return status;
}

fuse_entry_param describe(const FuseFiles& files, const MountEntry& entry, Part part) {
  const std::shared_ptr<MountedDatabase> database = entry.database();
  fuse_entry_param described{};
  if (database) {
    described.attr = database->status(part);
    described.attr_timeout = kForeverSeconds;
  } else if (part == Part::database) {
    described.attr.st_size = static_cast<off_t>(entry.listed_bytes());
    described.attr.st_mtime = described.attr.st_ctime = std::time(nullptr);
  }
  described.attr = with_owner(files, described.attr, S_IFREG | DEFFILEMODE);
  described.attr.st_ino = described.ino = inode_of(entry.number(), part);
  described.entry_timeout = kNameSeconds;
  return described;
}

// A commit changes the database file without a write to it. So the kernel must ask whenever the
// file's name is used, while fstat() on an open file stays cached.
fuse_entry_param describe_name(const FuseFiles& files, const MountEntry& entry, Part part) {
  fuse_entry_param described = describe(files, entry, part);
  if (part == Part::database) described.entry_timeout = described.attr_timeout = 0;
  return described;
}

void look_up(fuse_req_t request, fuse_ino_t, const char* name) {
  if (!admits(request)) return;
  const auto [database, part] = split_name(name);
  const auto entry = files_of(request).directory.find(database, part != Part::database);
  if (!entry) return reply_failure(request, name, entry.error());
  const fuse_entry_param described = describe_name(files_of(request), **entry, part);
  fuse_reply_entry(request, &described);
}

void reply_attributes(fuse_req_t request, fuse_ino_t inode) {
  const FuseFiles& files = files_of(request);
  if (inode == FUSE_ROOT_ID) {
    static const std::time_t first_seen = std::time(nullptr);
    struct stat root = with_owner(files, {}, S_IFDIR | ACCESSPERMS);
    root.st_ino = inode;
    root.st_atime = root.st_mtime = root.st_ctime = first_seen;
    fuse_reply_attr(request, &root, kForeverSeconds);
  } else if (const auto entry = files.directory.find(inode >> kPartBits)) {
    const fuse_entry_param described = describe(files, *entry, part_of(inode));
    fuse_reply_attr(request, &described.attr, described.attr_timeout);
  } else {
    fuse_reply_err(request, ESTALE);
  }
}

// With `info`, the kernel asks for itself, and may hold a lock that a helper would need.
void get_attributes(fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
  const FuseFiles& files = files_of(request);
  if (info == nullptr && part_of(inode) == Part::database &&
      !files.helpers.is_helper(fuse_req_ctx(request)->pid)) {
    const auto entry = files.directory.find(inode >> kPartBits);
    if (const auto database = entry ? entry->database() : nullptr) database->prepare_status();
  }
  reply_attributes(request, inode);
}

// SQLite copies the owner and the mode of a database to its other files. Both stay as they are.
void set_attributes(fuse_req_t request, fuse_ino_t inode, struct stat* wanted, int fields,
                    fuse_file_info*) {
  if (!admits(request)) return;
  if ((static_cast<unsigned>(fields) & FUSE_SET_ATTR_SIZE) != 0) {
    const auto entry = files_of(request).directory.find(inode >> kPartBits);
    const std::shared_ptr<MountedDatabase> database = entry ? entry->database() : nullptr;
    const Result<void> resized =
        database ? database->resize(part_of(inode), static_cast<std::uint64_t>(wanted->st_size))
                 : not_by_sqlite();
    if (!resized) return void(fuse_reply_err(request, errno_of(resized.error())));
  }
  reply_attributes(request, inode);
}

// Returns an errno. ESTALE makes the kernel look the name up again.
int open_entry(fuse_req_t request, MountEntry& entry, Part part, fuse_file_info* info) {
  const MountContext& context = files_of(request).context;
  const bool is_helper = files_of(request).helpers.is_helper(fuse_req_ctx(request)->pid);
  const bool only_reads = (static_cast<unsigned>(info->flags) & O_ACCMODE) == O_RDONLY;
  const bool only_writes = (static_cast<unsigned>(info->flags) & O_ACCMODE) == O_WRONLY;
  const bool is_applications = part == Part::database && !is_helper;
  // SQLite then opens it for reading.
  if (is_applications && !only_reads && context.mode == MountMode::read_only) return EROFS;
  const Result<std::shared_ptr<MountedDatabase>> database = entry.open();
  if (!database && is_gone(database.error())) return ESTALE;
  if (!database) {
    spdlog::warn("{}: cannot open: {}", entry.client().name(), database.error().message);
    return errno_of(database.error());
  }
  if (is_applications && !only_reads) entry.warn_unless_writable();
  if (is_applications ? !(*database)->prepare_opening(only_reads) : (*database)->has_ended())
    return ESTALE;
  info->fh = reinterpret_cast<std::uintptr_t>(new OpenFile{
      .database = *database, .part = part, .is_helpers = is_helper, .only_writes = only_writes});
  // The kernel must not keep what has been refused.
  info->direct_io = part == Part::wal || only_writes ? 1 : 0;
  // Otherwise, closing it would wait for another connection's commit.
  info->noflush = part == Part::wal ? 1 : 0;
  info->keep_cache = 1;
  return 0;
}

void open_file(fuse_req_t request, fuse_ino_t inode, fuse_file_info* info) {
  if (!admits(request)) return;
  const auto entry = files_of(request).directory.find(inode >> kPartBits);
  if (!entry) return void(fuse_reply_err(request, ESTALE));
  if ((static_cast<unsigned>(info->flags) & O_TRUNC) != 0) return refuse_write(request);
  if (const int error = open_entry(request, *entry, part_of(inode), info); error != 0)
    return void(fuse_reply_err(request, error));
  if (fuse_reply_open(request, info) != 0) delete &fuse::behind_handle<OpenFile>(info);
}

// An application may ask again and again.
void refuse_other_file(fuse_req_t request, const char* name) {
  static std::atomic_flag is_told;
  if (!is_told.test_and_set()) {
    spdlog::warn(
        "{}: a mount has no directories, and no files but databases. For an application's whole "
        "directory, use a volume: quorate run.",
        name);
  }
  fuse_reply_err(request, EPERM);
}

void create_file(fuse_req_t request, fuse_ino_t, const char* name, mode_t, fuse_file_info* info) {
  if (!admits(request)) return;
  if (std::string_view(name).starts_with('.')) return refuse_other_file(request, name);
  // That is how `cp` and `mv` begin, which would leave an empty database behind.
  if ((static_cast<unsigned>(info->flags) & (O_ACCMODE | O_EXCL)) == (O_WRONLY | O_EXCL))
    return refuse_write(request);
  const auto entry = files_of(request).directory.create(name);
  if (!entry) return reply_failure(request, name, entry.error());
  if (const int error = open_entry(request, **entry, Part::database, info); error != 0)
    return void(fuse_reply_err(request, error));
  const fuse_entry_param described = describe_name(files_of(request), **entry, Part::database);
  if (fuse_reply_create(request, &described, info) != 0)
    delete &fuse::behind_handle<OpenFile>(info);
}

using Listing = std::vector<std::string>;

void open_directory(fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
  if (!admits(request)) return;
  info->fh = reinterpret_cast<std::uintptr_t>(new Listing());
  if (fuse_reply_open(request, info) != 0) delete &fuse::behind_handle<Listing>(info);
}

// SQLite opens the directory only to sync it, so the cluster is not asked before this.
void read_directory(fuse_req_t request, fuse_ino_t, std::size_t size, off_t offset,
                    fuse_file_info* info) {
  auto& names = fuse::behind_handle<Listing>(info);
  if (offset == 0) {
    Result<Listing> listed = files_of(request).directory.list_names();
    if (!listed) return reply_failure(request, "the directory", listed.error());
    names = std::move(*listed);
  }
  std::string bytes(size, '\0');
  std::size_t used = 0;
  struct stat status = {};
  // The inode is not known before a lookup.
  status.st_ino = UINT32_MAX;
  status.st_mode = S_IFREG;
  for (auto place = static_cast<std::size_t>(offset); place < names.size(); ++place) {
    const std::size_t needed =
        fuse_add_direntry(request, &bytes[used], size - used, names[place].c_str(), &status,
                          static_cast<off_t>(place + 1));
    if (needed > size - used) break;
    used += needed;
  }
  fuse_reply_buf(request, bytes.data(), used);
}

void refuse_change_of(fuse_req_t request, const char* name) {
  spdlog::warn("{}: a mount has only databases. Delete or copy them with `quorate db`.", name);
  fuse_reply_err(request, EPERM);
}

}  // namespace

std::uint64_t inode_of(std::uint64_t entry, Part part) {
  return entry << kPartBits | static_cast<std::uint64_t>(part);
}

void add_name_operations(fuse_lowlevel_ops& operations) {
  operations.lookup = look_up;
  operations.getattr = get_attributes;
  operations.setattr = set_attributes;
  operations.open = open_file;
  operations.create = create_file;
  operations.opendir = open_directory;
  operations.readdir = read_directory;
  operations.releasedir = [](fuse_req_t request, fuse_ino_t, fuse_file_info* info) {
    delete &fuse::behind_handle<Listing>(info);
    fuse_reply_err(request, 0);
  };
  operations.unlink = [](fuse_req_t request, fuse_ino_t, const char* name) {
    refuse_change_of(request, name);
  };
  operations.rename = [](fuse_req_t request, fuse_ino_t, const char* name, fuse_ino_t, const char*,
                         unsigned) { refuse_change_of(request, name); };
  operations.mkdir = [](fuse_req_t request, fuse_ino_t, const char* name, mode_t) {
    refuse_other_file(request, name);
  };
  operations.statfs = [](fuse_req_t request, fuse_ino_t) {
    struct statvfs cache = {};
    ::statvfs(files_of(request).context.cache.c_str(), &cache);
    fuse_reply_statfs(request, &cache);
  };
}

}  // namespace quorate::mount
