// What happens when the file system below a database fails: see mapping_guard.hpp.
#include <doctest/doctest.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cstring>

#include "base/files/file.hpp"
#include "engines/sqlite/base/mapping_guard.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

const auto kMemoryPage = static_cast<std::size_t>(::sysconf(_SC_PAGESIZE));
const std::size_t kPages = 3 * kMemoryPage;

struct Mapping {
  explicit Mapping(const std::filesystem::path& path)
      : file(path, O_RDWR | O_CREAT),
        is_sized(::ftruncate(file.descriptor(), kPages) == 0),
        bytes(static_cast<char*>(
            ::mmap(nullptr, kPages, PROT_READ | PROT_WRITE, MAP_SHARED, file.descriptor(), 0))) {}
  ~Mapping() { ::munmap(bytes, kPages); }

  File file;
  bool is_sized;
  char* bytes;
};

TEST_CASE("sqlite: a page of the log's index can be detached from a file system that fails") {
  const TemporaryDirectory directory;
  const Mapping index(directory.path() / "data.db-shm");
  REQUIRE(index.is_sized);
  std::memset(index.bytes, 'a', kPages);
  REQUIRE(detach_page(index.bytes + kMemoryPage + 17));
  CHECK(index.bytes[kMemoryPage] == 'a');
  index.bytes[kMemoryPage] = 'b';
  index.bytes[0] = 'b';
  // Another thread may have met the same page.
  REQUIRE(detach_page(index.bytes + kMemoryPage));
  CHECK(index.bytes[kMemoryPage] == 'b');
  std::string stored;
  REQUIRE(read_at(index.file, 0, kPages, stored));
  CHECK(stored[kMemoryPage] == 'a');
  CHECK(stored[0] == 'b');

  // The next connection may map the index at the same address.
  void* const again = ::mmap(index.bytes, kPages, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED,
                             index.file.descriptor(), 0);
  REQUIRE(again == index.bytes);
  REQUIRE(detach_page(index.bytes + kMemoryPage));
  index.bytes[kMemoryPage] = 'c';
  REQUIRE(read_at(index.file, 0, kPages, stored));
  CHECK(stored[kMemoryPage] == 'a');
}

TEST_CASE("sqlite: other mappings are not detached") {
  const TemporaryDirectory directory;
  const Mapping other(directory.path() / "data.db");
  REQUIRE(other.is_sized);
  CHECK_FALSE(detach_page(other.bytes));
  int local = 0;
  CHECK_FALSE(detach_page(&local));
}

}  // namespace
}  // namespace quorate::testing
