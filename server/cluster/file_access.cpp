#include "server/cluster/file_access.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <vector>

#include "base/files/file.hpp"
#include "server/cluster/database_files.hpp"
#include "server/cluster/node_databases.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

std::string remedy_for(int error) {
  switch (error) {
    case EROFS:
      // systemd sets it for the packaged units, whose sandbox makes most of the machine read-only.
      if (std::getenv("STATE_DIRECTORY") != nullptr) {
        return "If its disk is writable, add the directory to ReadWritePaths= with `systemctl "
               "edit`, "
               "and restart the service.";
      }
      return "Mount its disk read-write. If it was, see dmesg for errors of the disk.";
    case EPERM: return "See whether it is immutable (lsattr).";
    case EACCES:
      return "Give user " + std::to_string(::geteuid()) +
             ", as whom Quorate runs, access to it (chown, chmod).";
    default: return "Check the path.";
  }
}

Result<void> check(const fs::path& path, int mode) {
  std::error_code ignored;
  const int search = fs::is_directory(path, ignored) ? X_OK : 0;
  if (::faccessat(AT_FDCWD, path.c_str(), mode | search, AT_EACCESS) == 0) return {};
  const int error = errno;
  return fail(ErrorCode::io_error, ((mode & W_OK) != 0 ? "Cannot write to " : "Cannot read ") +
                                       path.string() + ": " + std::strerror(error) + ". " +
                                       remedy_for(error));
}

}  // namespace

Result<void> check_readable(const fs::path& path) {
  return check(path, R_OK);
}

Result<void> check_writable(const fs::path& path) {
  std::error_code ignored;
  const fs::path whole = fs::absolute(path, ignored);
  fs::path nearest = whole;
  while (nearest.has_relative_path() && !fs::exists(nearest, ignored))
    nearest = nearest.parent_path();
  // Nothing can be created inside a file, and the system says so.
  return check(fs::is_directory(nearest, ignored) ? nearest : whole, R_OK | W_OK);
}

Result<void> check_writable(const NodeConfig& node) {
  std::vector<fs::path> paths{node.log};
  if (!node.witness) {
    paths.push_back(directory_of(node.database));
    paths.insert(paths.end(), {catalog_file_of(node), databases_directory_of(node)});
    for (const char* suffix : kDatabaseSuffixes)
      paths.push_back(database_file(node.database, suffix));
  }
  std::error_code absent;
  for (const fs::directory_entry& file : fs::directory_iterator(node.log, absent))
    paths.push_back(file.path());
  for (const fs::path& path : paths) {
    if (auto allowed = check_writable(path); !allowed) return allowed;
  }
  return {};
}

}  // namespace quorate
