#include "core/storage/background_close.hpp"

#include <doctest/doctest.h>
#include <unistd.h>

#include <filesystem>
#include <string>

namespace quorate {

TEST_CASE("a file is freed in parts only if nobody else can read it") {
  constexpr std::size_t kBytes = 2UL * 1024 * 1024;
  const auto path =
      std::filesystem::temp_directory_path() / ("quorate-freed-" + std::to_string(::getpid()));
  const auto file = system_disk().open(path, Disk::Access::start_over).value();
  REQUIRE(file->write(0, std::string(kBytes, 'x')));
  CHECK_FALSE(free_last_part(*file));

  auto reader = system_disk().open(path, Disk::Access::read).value();
  REQUIRE(system_disk().remove(path));
  CHECK_FALSE(free_last_part(*file));
  CHECK(reader->size().value() == kBytes);

  reader.reset();
  for (int part = 0; part < 3; ++part) CHECK(free_last_part(*file));
  CHECK_FALSE(free_last_part(*file));
  CHECK(file->size().value() == kBytes / 4);
}

}  // namespace quorate
