#include "base/secrets/root_login.hpp"

#include <fstream>

#include "base/files/small_files.hpp"

namespace quorate {
namespace {

// One field on each line.
constexpr const char* kRootLoginFile = "root-login.key";

}  // namespace

std::optional<RootLogin> RootLogin::read(const std::filesystem::path& directory) {
  std::ifstream file(directory / kRootLoginFile);
  RootLogin login;
  for (std::string* const field : {&login.url, &login.authorities, &login.token})
    std::getline(file, *field);
  return file ? std::optional(login) : std::nullopt;
}

Result<void> RootLogin::write(const std::filesystem::path& directory) const {
  std::error_code absent;
  std::filesystem::remove(directory / kRootLoginFile, absent);
  return write_new_file(directory / kRootLoginFile, url + '\n' + authorities + '\n' + token + '\n');
}

}  // namespace quorate
