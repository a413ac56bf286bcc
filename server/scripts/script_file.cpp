#include "server/scripts/script_file.hpp"

#include <system_error>

#include "core/storage/space_reserve.hpp"

namespace quorate {

Result<ScriptFile> ScriptFile::create(const std::filesystem::path& directory) {
  std::string name = directory / "quorate-script-XXXXXX";
  const int made = ::mkostemp(name.data(), O_CLOEXEC);
  if (made < 0) return file_error("create a file in", directory);
  ::close(made);
  File file(name, O_RDWR);
  ::unlink(name.c_str());
  if (!file.is_open()) return file_error("create a file in", directory);
  return ScriptFile(std::move(file), directory);
}

Result<void> ScriptFile::append(std::string_view text) {
  std::error_code unknown;
  if (std::filesystem::space(directory_, unknown).available <
      text.size() + SpaceReserve::kPlentyBytes) {
    return fail(ErrorCode::disk_full,
                "The server's disk has no room for the script. Free some disk space.");
  }
  while (!text.empty()) {
    const ssize_t written = ::write(file_.descriptor(), text.data(), text.size());
    if (written <= 0) return file_error("write the script to", directory_);
    const std::string_view stored = text.substr(0, static_cast<std::size_t>(written));
    written_.add(stored.data(), stored.size());
    text.remove_prefix(stored.size());
  }
  return {};
}

Result<std::string> ScriptFile::read(std::uint64_t offset, std::size_t bytes) const {
  std::string text;
  if (!read_at(file_, offset, bytes, text)) return file_error("read the script in", directory_);
  return text;
}

}  // namespace quorate
