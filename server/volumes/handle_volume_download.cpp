// GET /v1/volume/file
#include <sys/stat.h>

#include <algorithm>
#include <utility>

#include "protocol/volumes/escaped_name.hpp"
#include "server/api/handler_tools.hpp"
#include "server/volumes/volume_handlers.hpp"
#include "server/volumes/volume_paths.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

// Streams a file's blocks. Each read sees another instant, so the body is cut if the file changes.
class VolumeFileBody final : public BodyStream {
 public:
  VolumeFileBody(const HttpRequest& request, std::string path, volume::InodeRow inode)
      : served_(request.database),
        context_(request.context),
        path_(std::move(path)),
        inode_(std::move(inode)) {}

  awaitable<Progress> next(std::string& out) override {
    if (offset_ == inode_.size) co_return Progress::end;
    Result<std::string> bytes = co_await read_chunk();
    if (!bytes) {
      failure_ = std::move(bytes.error());
      co_return Progress::cut;
    }
    offset_ += bytes->size();
    out += *bytes;
    co_return Progress::more;
  }
  const Error& failure() const override { return failure_; }

 private:
  awaitable<Result<std::string>> read_chunk() {
    volume::VolumeAccess access(
        *served_,
        {.deadline = deadline_after(served_->limits.core.default_timeout), .context = context_});
    const std::uint64_t size = std::min<std::uint64_t>(
        inode_.size - offset_, volume::kMaxWantedBlocks * volume::kBlockBytes);
    volume::BlocksQuery blocks;
    for (std::uint64_t at = offset_; at < offset_ + size; at += volume::kBlockBytes)
      blocks.wanted.push_back(
          {.inode = inode_.id, .number = static_cast<std::uint32_t>(at / volume::kBlockBytes)});
    const volume::VolumeQuery query{std::move(blocks)};
    const Result<std::string> encoded = co_await access.read(query);
    if (!encoded) co_return fail(encoded);
    Result<volume::VolumeReply> reply = volume::decode_volume_reply(*encoded);
    if (!reply) co_return fail(reply);
    Result<volume::InodeRow> now = co_await volume::find_by_path(access, path_);
    if (!now) co_return fail(now);
    now->accessed_ns = inode_.accessed_ns;
    if (*now != inode_)
      co_return fail(ErrorCode::precondition_failed, "The file has changed during its download.");
    std::string bytes;
    for (volume::Change& change : reply->changes) {
      auto* const block = std::get_if<volume::BlockRow>(&change);
      if (block == nullptr) continue;
      block->bytes.resize(volume::kBlockBytes);
      bytes += block->bytes;
    }
    bytes.resize(size);
    co_return bytes;
  }

  const std::shared_ptr<const ServedDatabase> served_;
  const RequestContext context_;
  const std::string path_;
  const volume::InodeRow inode_;
  std::uint64_t offset_ = 0;
  Error failure_;
};

}  // namespace

HandlerResult get_volume_file(const ServedDatabase& served, const HttpRequest& request) {
  if (auto known = check_query_parameters(request, {"path"}); !known) co_return fail(known);
  const Result<std::string> path = volume::name_in_query(request, "path", volume::kMaxTargetBytes);
  if (!path) co_return fail(path);
  if (!request.http_1_1)
    co_return needs_http_1_1(request, "A file is streamed, which needs HTTP/1.1.");
  volume::VolumeAccess access(served, default_options(served.limits.core, request));
  Result<volume::InodeRow> inode = co_await volume::find_by_path(access, *path);
  if (!inode) co_return fail(inode);
  if (!S_ISREG(inode->mode))
    co_return fail(ErrorCode::not_found,
                   "The volume has no regular file " + volume::escaped_name(*path) + ".");
  HttpResponse response{.content_type = "application/octet-stream"};
  response.headers = {{"Content-Disposition", "attachment"}, {"X-Content-Type-Options", "nosniff"}};
  if (request.method != HttpMethod::head)
    response.stream = std::make_unique<VolumeFileBody>(request, *path, std::move(*inode));
  co_return response;
}

}  // namespace quorate
