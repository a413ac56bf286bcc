#include "server/backup/stores/directory_id.hpp"

#include <tuple>

#include "base/files/file.hpp"
#include "base/util/random_number.hpp"
#include "core/cluster/database_info.hpp"

namespace quorate {

std::string find_directory_id(const std::filesystem::path& directory) {
  const std::filesystem::path path = directory / ".quorate-id";
  std::string id = database_id_text(random_number());
  if (const File created(path, O_WRONLY | O_CREAT | O_EXCL); created.is_open()) {
    if (::write(created.descriptor(), id.data(), id.size()) == std::ssize(id) && created.sync())
      return id;
    std::ignore = ::unlink(path.c_str());
    return {};
  }
  const File found(path, O_RDONLY);
  const std::size_t size = id.size();
  return found.is_open() && read_at(found, 0, size, id) && id.size() == size ? id : "";
}

}  // namespace quorate
