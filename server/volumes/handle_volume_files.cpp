// GET /v1/volume/files and /v1/volumes/{name}/files
#include <sys/stat.h>

#include <ranges>
#include <utility>

#include "base/json/json_tree.hpp"
#include "protocol/volumes/escaped_name.hpp"
#include "server/api/admin/database_arguments.hpp"
#include "server/api/handler_tools.hpp"
#include "server/backup/format/backup_catalog.hpp"
#include "server/volumes/named_volume.hpp"
#include "server/volumes/volume_handlers.hpp"
#include "server/volumes/volume_paths.hpp"

namespace quorate {
namespace {

constexpr std::size_t kFilesInPage = 200;

JsonTree listed_file_json(const volume::ListedFile& file) {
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

HandlerResult list_directory(const ServedDatabase& served, const HttpRequest& request) {
  const Result<std::string> path = volume::name_in_query(request, "path", volume::kMaxTargetBytes);
  if (!path) co_return fail(path);
  const Result<std::string> after = volume::name_in_query(request, "after", volume::kMaxNameBytes);
  if (!after) co_return fail(after);
  volume::VolumeAccess access(served, default_options(served.limits.core, request));
  const Result<volume::InodeRow> directory = co_await volume::find_by_path(access, *path);
  if (!directory) co_return fail(directory);
  if (!S_ISDIR(directory->mode))
    co_return fail(ErrorCode::not_found,
                   "The volume has no directory " + volume::escaped_name(*path) + ".");
  const volume::DirectoryQuery wanted{.directory = directory->id, .from = *after};
  Result<volume::FilePage> page = co_await volume::read_file_page(access, wanted);
  if (!page) co_return fail(page);
  std::erase_if(page->files, [&after](const auto& each) { return each.name == *after; });
  JsonTree body{{"files", JsonTree::array()}, {"next", nullptr}};
  for (const volume::ListedFile& each : page->files | std::views::take(kFilesInPage))
    body["files"].push_back(listed_file_json(each));
  if (!page->files.empty() && (page->has_more || page->files.size() > kFilesInPage))
    body["next"] = body["files"].back()["name"];
  co_return HttpResponse{.body = to_text(body)};
}

}  // namespace

HandlerResult get_volume_directory(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"path", "after"}); !known)
    co_return fail(known);
  co_return co_await list_directory(served, request);
}

HandlerResult get_volume_files(const ClusterServices& services, const HttpRequest& request) {
  Result<std::string> name = database_in_path(services, request, {"path", "after"});
  const auto found = co_await volume::find_named_volume(services, request, std::move(name));
  if (!found) co_return fail(found);
  co_return co_await list_directory(*found->served, request);
}

}  // namespace quorate
