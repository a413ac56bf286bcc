#include "clients/volume/kernel/shared_lock.hpp"

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>

namespace quorate::volume {
namespace {

// A line is like "lock: 1: POSIX  ADVISORY  READ 4711 00:2d:5 1073741826 1073742335".
bool lists_shared_lock(const std::filesystem::path& description, InodeId inode) {
  const std::string ending = ":" + std::to_string(inode) + " 1073741826 1073742335";
  std::ifstream lines(description);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("lock:") && line.contains(" READ ") && line.ends_with(ending)) return true;
  }
  return false;
}

}  // namespace

bool holds_shared_lock(std::uint32_t thread, std::string_view database, InodeId inode) {
  constexpr int kMaxDescriptors = 4'096;
  const std::filesystem::path process = "/proc/" + std::to_string(thread);
  std::error_code error;
  std::filesystem::directory_iterator each(process / "fd", error);
  for (int count = 0; !error && each != end(each) && count < kMaxDescriptors;
       each.increment(error), ++count) {
    std::error_code closed;
    if (std::filesystem::read_symlink(each->path(), closed).filename() == database &&
        lists_shared_lock(process / "fdinfo" / each->path().filename(), inode))
      return true;
  }
  return false;
}

}  // namespace quorate::volume
