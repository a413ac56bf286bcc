// GET /v1/volumes/{name}/files
#include <sys/stat.h>

#include <ranges>
#include <utility>

#include "common/json/json_tree.hpp"
#include "common/volumes/escaped_name.hpp"
#include "server/api/admin/database_arguments.hpp"
#include "server/backup/format/backup_catalog.hpp"
#include "server/volumes/named_volume.hpp"
#include "server/volumes/volume_access.hpp"
#include "server/volumes/volume_handlers.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::size_t kFilesInPage = 200;

struct ListedFile {
  std::string name;
  volume::InodeRow inode;
};

struct FilePage {
  std::vector<ListedFile> files;
  bool has_more = false;
};

awaitable<Result<FilePage>> read_file_page(volume::VolumeAccess& access,
                                           volume::DirectoryQuery wanted) {
  const volume::VolumeQuery query{std::move(wanted)};
  const Result<std::string> bytes = co_await access.read(query);
  if (!bytes) co_return fail(bytes);
  Result<volume::VolumeReply> reply = volume::decode_volume_reply(*bytes);
  if (!reply) co_return fail(reply);
  FilePage page{.files = {}, .has_more = !reply->is_complete};
  for (volume::Change& change : reply->changes) {
    if (auto* const name = std::get_if<volume::NameRow>(&change))
      page.files.push_back({.name = std::move(name->name), .inode = {}});
    if (auto* const inode = std::get_if<volume::InodeRow>(&change);
        inode != nullptr && !page.files.empty())
      page.files.back().inode = std::move(*inode);
  }
  co_return page;
}

// Follows no link.
awaitable<Result<volume::InodeId>> find_directory(volume::VolumeAccess& access, std::string path) {
  volume::InodeId directory = volume::kRootInode;
  for (const auto part : std::views::split(path, '/')) {
    if (part.empty() || std::string_view(part) == ".") continue;
    const volume::DirectoryQuery wanted{.directory = directory,
                                        .from = std::string(part.begin(), part.end())};
    Result<FilePage> page;
    if (wanted.from.size() <= volume::kMaxNameBytes) page = co_await read_file_page(access, wanted);
    if (!page) co_return fail(page);
    if (page->files.empty() || page->files.front().name != wanted.from ||
        !S_ISDIR(page->files.front().inode.mode))
      co_return fail(ErrorCode::not_found,
                     "The volume has no directory " + volume::escaped_name(path) + ".");
    directory = page->files.front().inode.id;
  }
  co_return directory;
}

Result<std::string> name_in_query(const HttpRequest& request, const std::string& parameter,
                                  std::size_t max_bytes) {
  const std::string* const text = request.find_query(parameter);
  std::optional<std::string> name = volume::unescaped_name(text == nullptr ? "" : *text);
  if (name && name->size() <= max_bytes) return std::move(*name);
  return fail(ErrorCode::malformed_request,
              "The query parameter " + parameter + " must have at most " +
                  std::to_string(max_bytes) +
                  " bytes, and each backslash must be doubled or begin \\xNN.");
}

JsonTree listed_file_json(const ListedFile& file) {
  constexpr std::int64_t kNanosecondsInMs = 1'000'000;
  const volume::InodeRow& inode = file.inode;
  JsonTree json{{"name", volume::escaped_name(file.name)},
                {"type", "file"},
                {"bytes", inode.size},
                {"modified_at", quorate::time_text(inode.modified_ns / kNanosecondsInMs)}};
  if (S_ISDIR(inode.mode)) json["type"] = "directory";
  if (S_ISLNK(inode.mode)) {
    json["type"] = "link";
    json["target"] = volume::escaped_name(inode.target);
  }
  return json;
}

}  // namespace

HandlerResult get_volume_files(const ClusterServices& services, const HttpRequest& request) {
  Result<std::string> name = database_in_path(services, request, {"path", "after"});
  const Result<std::string> path = name_in_query(request, "path", volume::kMaxTargetBytes);
  if (!path) co_return fail(path);
  const Result<std::string> after = name_in_query(request, "after", volume::kMaxNameBytes);
  if (!after) co_return fail(after);
  const auto found = co_await volume::find_named_volume(services, request, std::move(name));
  if (!found) co_return fail(found);
  volume::VolumeAccess access(*found->served, found->options);
  const Result<volume::InodeId> directory = co_await find_directory(access, *path);
  if (!directory) co_return fail(directory);
  const volume::DirectoryQuery wanted{.directory = *directory, .from = *after};
  Result<FilePage> page = co_await read_file_page(access, wanted);
  if (!page) co_return fail(page);
  std::erase_if(page->files, [&after](const ListedFile& each) { return each.name == *after; });
  JsonTree body{{"files", JsonTree::array()}, {"next", nullptr}};
  for (const ListedFile& each : page->files | std::views::take(kFilesInPage))
    body["files"].push_back(listed_file_json(each));
  if (!page->files.empty() && (page->has_more || page->files.size() > kFilesInPage))
    body["next"] = body["files"].back()["name"];
  co_return HttpResponse{.body = to_text(body)};
}

}  // namespace quorate
