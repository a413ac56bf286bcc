#include "server/app/spare_memory.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdlib>
#include <stop_token>

#include "base/util/memory_budget.hpp"
#include "base/util/waiting.hpp"

// tcmalloc's own interface. Builds with sanitizers have another allocator.
extern "C" {
__attribute__((weak)) int MallocExtension_GetNumericProperty(const char* name, std::size_t* value);
__attribute__((weak)) void MallocExtension_ReleaseFreeMemory();
}

namespace quorate {
namespace {

constexpr std::chrono::seconds kInterval{5};
// What small requests use again and again. Returning it would cost more than it is worth.
constexpr std::size_t kKeptBytes = 256UL * 1024 * 1024;

// Requests touch a little of many pages, and a virtual machine takes long to look each of them up.
// tcmalloc carves what is allocated next out of this block. Its pages take no memory until then.
void prepare_huge_pages() {
  constexpr std::size_t kHugePageBytes = 2UL * 1024 * 1024;
  constexpr std::size_t kBytes = 64UL * 1024 * 1024;
  void* const block = std::aligned_alloc(kHugePageBytes, kBytes);
  // Without them, the server is only slower.
  if (block != nullptr) ::madvise(block, kBytes, MADV_HUGEPAGE);
  std::free(block);
}

void watch(const std::stop_token& stop) {
  while (sleep_unless_stopped(stop, kInterval)) {
    std::size_t spare = 0;
    MallocExtension_GetNumericProperty("tcmalloc.pageheap_free_bytes", &spare);
    if (spare > std::min(kKeptBytes, result_memory().limit() / 4))
      MallocExtension_ReleaseFreeMemory();
  }
}

}  // namespace

SpareMemory::SpareMemory() {
  if (MallocExtension_GetNumericProperty == nullptr || MallocExtension_ReleaseFreeMemory == nullptr)
    return;
  prepare_huge_pages();
  thread_ = std::jthread(watch);
}

}  // namespace quorate
