// Lists the directories of a volume, and finds files by their paths. It follows no link. `access`
// must outlive the coroutines.
#pragma once

#include <string>
#include <vector>

#include "server/http/http_message.hpp"
#include "server/volumes/volume_access.hpp"

namespace quorate::volume {

struct ListedFile {
  std::string name;
  InodeRow inode;
};

struct FilePage {
  std::vector<ListedFile> files;
  bool has_more = false;
};

boost::asio::awaitable<Result<FilePage>> read_file_page(VolumeAccess& access,
                                                        DirectoryQuery wanted);

// Returns an inode with the mode 0 if there is no such file. Of the root, it has only id and type.
boost::asio::awaitable<Result<InodeRow>> find_by_path(VolumeAccess& access, std::string path);

// Returns the unescaped name or path, which is empty if the parameter is absent.
// Error: malformed_request.
Result<std::string> name_in_query(const HttpRequest& request, const std::string& parameter,
                                  std::size_t max_bytes);

}  // namespace quorate::volume
