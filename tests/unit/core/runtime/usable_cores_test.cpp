#include "core/runtime/usable_cores.hpp"

#include <doctest/doctest.h>

#include <fstream>

#include "tests/unit/temporary_directory.hpp"

namespace quorate {
namespace {

void limit(const std::filesystem::path& group, std::string_view text) {
  std::filesystem::create_directories(group);
  std::ofstream(group / "cpu.max") << text << '\n';
}

TEST_CASE("a process has the cores that its container and its service leave to it") {
  const TemporaryDirectory root;
  limit(root.path, "max 100000");
  limit(root.path / "a.slice", "250000 100000");
  limit(root.path / "a.slice/b.service", "max 100000");
  limit(root.path / "a.slice/c.service", "50000 100000");
  CHECK(cores_of_group(root.path, "/") == 0);
  CHECK(cores_of_group(root.path, "/elsewhere") == 0);
  CHECK(cores_of_group(root.path, "/a.slice/b.service") == 3);
  CHECK(cores_of_group(root.path, "/a.slice/c.service") == 1);
  CHECK(usable_cores() >= 1);
}

}  // namespace
}  // namespace quorate
