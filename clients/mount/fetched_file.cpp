#include "clients/mount/fetched_file.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace quorate::mount {
namespace {

constexpr std::chrono::seconds kProgressPause{2};

}  // namespace

Result<FetchedFile> FetchedFile::open(const PageClient& client, const std::filesystem::path& path) {
  const Result<PageReply> head = client.query({}, fuse::Clock::now() + fuse::kPatience);
  if (!head) return fail(head);
  Result<CheckedFile> file = CheckedFile::open(path, head->page_bytes);
  if (!file) return fail(file);
  if (auto sized = file->resize(head->page_count); !sized) return fail(sized);
  return FetchedFile(std::move(*file), head->epoch);
}

Result<void> FetchedFile::refresh(const PageClient& client) {
  fuse::Clock::time_point next_progress = fuse::Clock::now() + kProgressPause;
  const Result<PageState> state = fetch_pages(
      {.ask =
           [&](const PageQuery& query) {
             return client.query(query, fuse::Clock::now() + fuse::kPatience);
           },
       .epoch = epoch_,
       .since = is_whole_ ? std::optional(file_.checksums().digest()) : std::nullopt,
       .checksum = [this](PageNumber page) { return file_.checksums().of(page); },
       .put = [this](PageNumber page, std::string_view bytes) { return file_.write(page, bytes); },
       .on_progress =
           [&](std::uint64_t bytes_left) {
             if (fuse::Clock::now() < next_progress) return;
             next_progress = fuse::Clock::now() + kProgressPause;
             spdlog::info("{}: fetching, {} MiB left", client.name(), bytes_left >> 20U);
           }});
  is_whole_ = false;
  if (!state) return fail(state);
  if (auto sized = file_.resize(state->page_count); !sized) return sized;
  is_whole_ = file_.checksums().digest() == state->digest;
  if (is_whole_) return {};
  return fail(ErrorCode::corrupt, "The fetched pages do not match their digest.");
}

}  // namespace quorate::mount
