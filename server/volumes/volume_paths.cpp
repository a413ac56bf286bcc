#include "server/volumes/volume_paths.hpp"

#include <sys/stat.h>

#include <ranges>
#include <utility>

#include "protocol/volumes/escaped_name.hpp"

namespace quorate::volume {

using boost::asio::awaitable;

awaitable<Result<FilePage>> read_file_page(VolumeAccess& access, DirectoryQuery wanted) {
  const VolumeQuery query{std::move(wanted)};
  const Result<std::string> bytes = co_await access.read(query);
  if (!bytes) co_return fail(bytes);
  Result<VolumeReply> reply = decode_volume_reply(*bytes);
  if (!reply) co_return fail(reply);
  FilePage page{.files = {}, .has_more = !reply->is_complete};
  for (Change& change : reply->changes) {
    if (auto* const name = std::get_if<NameRow>(&change))
      page.files.push_back({.name = std::move(name->name), .inode = {}});
    if (auto* const inode = std::get_if<InodeRow>(&change); inode != nullptr && !page.files.empty())
      page.files.back().inode = std::move(*inode);
  }
  co_return page;
}

awaitable<Result<InodeRow>> find_by_path(VolumeAccess& access, std::string path) {
  InodeRow found{.id = kRootInode, .mode = S_IFDIR};
  for (const auto part : std::views::split(path, '/')) {
    if (part.empty() || std::string_view(part) == ".") continue;
    const DirectoryQuery wanted{.directory = found.id,
                                .from = std::string(part.begin(), part.end())};
    if (!S_ISDIR(found.mode) || wanted.from.size() > kMaxNameBytes) co_return InodeRow();
    Result<FilePage> page = co_await read_file_page(access, wanted);
    if (!page) co_return fail(page);
    if (page->files.empty() || page->files.front().name != wanted.from) co_return InodeRow();
    found = std::move(page->files.front().inode);
  }
  co_return found;
}

Result<std::string> name_in_query(const HttpRequest& request, const std::string& parameter,
                                  std::size_t max_bytes) {
  const std::string* const text = request.find_query(parameter);
  std::optional<std::string> name = unescaped_name(text == nullptr ? "" : *text);
  if (name && name->size() <= max_bytes) return std::move(*name);
  return fail(ErrorCode::malformed_request,
              "The query parameter " + parameter + " must have at most " +
                  std::to_string(max_bytes) +
                  " bytes, and each backslash must be doubled or begin \\xNN.");
}

}  // namespace quorate::volume
