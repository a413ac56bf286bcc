#include "clients/volume/copy/path_kinds.hpp"

#include <algorithm>
#include <array>

#include "base/util/ascii.hpp"

namespace quorate::volume {
namespace {

constexpr std::array kDatabaseExtensions{".db", ".db3", ".s3db", ".sl3", ".sqlite", ".sqlite3"};
constexpr std::array kSystemTrees{"/bin",
                                  "/boot",
                                  "/dev",
                                  "/etc/alternatives",
                                  "/etc/ca-certificates",
                                  "/etc/localtime",
                                  "/etc/pki",
                                  "/etc/ssl",
                                  "/etc/timezone",
                                  "/lib",
                                  "/lib64",
                                  "/proc",
                                  "/run",
                                  "/sbin",
                                  "/sys",
                                  "/tmp/.X11-unix",
                                  "/usr/bin",
                                  "/usr/include",
                                  "/usr/lib",
                                  "/usr/lib64",
                                  "/usr/libexec",
                                  "/usr/local/bin",
                                  "/usr/local/lib",
                                  "/usr/local/sbin",
                                  "/usr/local/share/ca-certificates",
                                  "/usr/sbin",
                                  "/usr/share/ca-certificates",
                                  "/usr/share/fonts",
                                  "/usr/share/zoneinfo",
                                  "/var/lib/dbus",
                                  "/var/lib/docker/containers",
                                  "/var/log",
                                  "/var/run"};
// Applications have directories below these.
constexpr std::array kSystemDirectories{"/etc", "/var/lib/docker", "/var/lib/docker/volumes"};

}  // namespace

bool is_within(const std::filesystem::path& path, const std::filesystem::path& directory) {
  return (path / "").native().starts_with((directory / "").native());
}

bool has_database_name(const std::filesystem::path& path) {
  return std::ranges::any_of(kDatabaseExtensions, [&](const char* each) {
    return equal_ignoring_case(path.extension().native(), each);
  });
}

bool is_system_path(const std::filesystem::path& path) {
  // Desktops mount disks there.
  if (has_database_name(path) || is_within(path, "/run/media")) return false;
  if (std::error_code ignored; path.parent_path() == "/etc" && !is_directory(path, ignored))
    return exists(path, ignored);
  return std::ranges::count(kSystemDirectories, path) != 0 ||
         std::ranges::any_of(kSystemTrees, [&](const char* top) { return is_within(path, top); });
}

}  // namespace quorate::volume
