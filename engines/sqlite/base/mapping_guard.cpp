#include "engines/sqlite/base/mapping_guard.hpp"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <csignal>
#include <cstddef>
#include <cstdint>
#include <cstring>

namespace quorate {
namespace {

// Everything below runs in a signal handler: no allocation, no locks, no library code that may use
// them.

constexpr std::size_t kMaxDetached = 4096;
constexpr std::size_t kMaxPathBytes = 4096;

// Kernels for arm64 have pages of 4, 16 or 64 KiB.
const auto kPageBytes = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));

std::atomic_flag is_detaching;
// Guarded by is_detaching. Pages that have been replaced.
std::uintptr_t detached[kMaxDetached];
std::size_t detached_count = 0;

bool is_detached(std::uintptr_t page) {
  for (std::size_t i = 0; i < detached_count; ++i) {
    if (detached[i] == page) return true;
  }
  return false;
}

// Returns the value of a hexadecimal number and moves `text` behind it.
std::uintptr_t read_hex(const char*& text) {
  std::uintptr_t value = 0;
  for (;; ++text) {
    const char c = *text;
    const bool is_digit = c >= '0' && c <= '9';
    if (!is_digit && (c < 'a' || c > 'f')) return value;
    value = value * 16 + static_cast<std::uintptr_t>(is_digit ? c - '0' : c - 'a' + 10);
  }
}

// A line of /proc/self/maps: "START-END PERMISSIONS OFFSET DEVICE INODE PATH".
bool is_index_at(const char* line, std::uintptr_t page) {
  const std::uintptr_t start = read_hex(line);
  if (*line != '-') return false;
  const std::uintptr_t end = read_hex(++line);
  return start <= page && page < end && std::strstr(line, "-shm") != nullptr;
}

bool belongs_to_index(std::uintptr_t page) {
  const int maps = ::open("/proc/self/maps", O_RDONLY | O_CLOEXEC);
  if (maps < 0) return false;
  // Longer than any line.
  char text[2 * kMaxPathBytes];
  std::size_t size = 0;
  bool is_found = false;
  while (!is_found) {
    const ssize_t count = ::read(maps, text + size, sizeof text - 1 - size);
    if (count <= 0) break;
    size += static_cast<std::size_t>(count);
    text[size] = '\0';
    char* line = text;
    while (char* const end = std::strchr(line, '\n')) {
      *end = '\0';
      is_found = is_found || is_index_at(line, page);
      line = end + 1;
    }
    size = static_cast<std::size_t>(text + size - line);
    std::memmove(text, line, size);
  }
  ::close(maps);
  return is_found;
}

// Copies the page through a pipe, because the kernel reports an unreadable page as an error.
bool copy_page(const void* from, void* to) {
  int pipe[2];
  if (::pipe2(pipe, O_CLOEXEC | O_NONBLOCK) != 0) return false;
  const auto whole = static_cast<ssize_t>(kPageBytes);
  const bool is_copied =
      ::write(pipe[1], from, kPageBytes) == whole && ::read(pipe[0], to, kPageBytes) == whole;
  ::close(pipe[0]);
  ::close(pipe[1]);
  return is_copied;
}

bool replace_page(std::uintptr_t page) {
  const bool is_known = is_detached(page);
  // Another thread may have replaced it already.
  if (!belongs_to_index(page)) return is_known;
  if (!is_known && detached_count == kMaxDetached) return false;
  void* const copy =
      ::mmap(nullptr, kPageBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  if (copy == MAP_FAILED) return false;
  auto* const target = reinterpret_cast<void*>(page);
  // Moving it there is atomic for the other threads.
  const bool is_replaced =
      copy_page(target, copy) &&
      ::mremap(copy, kPageBytes, kPageBytes, MREMAP_MAYMOVE | MREMAP_FIXED, target) != MAP_FAILED;
  if (!is_replaced) {
    ::munmap(copy, kPageBytes);
  } else if (!is_known) {
    detached[detached_count++] = page;
  }
  return is_replaced;
}

void on_bus_error(int, siginfo_t* info, void*) {
  const int saved = errno;
  // Otherwise, the instruction is repeated and ends the process.
  if (!detach_page(info->si_addr)) std::signal(SIGBUS, SIG_DFL);
  errno = saved;
}

}  // namespace

bool detach_page(void* address) {
  const std::uintptr_t page = reinterpret_cast<std::uintptr_t>(address) & ~(kPageBytes - 1);
  while (is_detaching.test_and_set(std::memory_order_acquire)) {
  }
  const bool is_replaced = replace_page(page);
  is_detaching.clear(std::memory_order_release);
  return is_replaced;
}

void guard_mappings() {
  struct sigaction action = {};
  action.sa_sigaction = on_bus_error;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  sigemptyset(&action.sa_mask);
  ::sigaction(SIGBUS, &action, nullptr);
}

}  // namespace quorate
