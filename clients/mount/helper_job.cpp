#include "clients/mount/helper_job.hpp"

#include <sys/socket.h>

#include <cstdlib>
#include <optional>
#include <string_view>

#include "base/data/bytes.hpp"
#include "clients/mount/cache_file.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/pages/files/page_file.hpp"

namespace quorate::mount {
namespace {

void commit_staged(pages::PageFile& file, const HelperJob& job) {
  const Result<CacheFile> staged = CacheFile::open(job.staged, Disk::Access::read);
  throw_if_failed(staged);
  file.begin_writing();
  std::string record;
  file.read(1, record);
  const pages::PageLayout layout = pages::layout_of(record, 0);
  const std::size_t record_bytes = sizeof(PageNumber) + layout.page_bytes;
  std::string first_page;
  for (std::uint64_t at = 0, end = staged->size(); at < end; at += record_bytes) {
    throw_if_failed(staged->read(at, record_bytes, record));
    const PageNumber page = format::field_at(record, 0);
    const std::string_view bytes = std::string_view(record).substr(sizeof(PageNumber));
    if (page == 1) {
      first_page = bytes;
    } else if (page <= job.page_count && page != layout.lock_page()) {
      file.write(page, bytes);
    }
  }
  if (!first_page.empty()) {
    file.write_first_page(
        first_page, job.page_count < layout.pages ? std::optional(job.page_count) : std::nullopt);
  }
  file.commit();
}

}  // namespace

Result<void> run_job(const HelperJob& job) {
  return guarded([&job]() -> Result<void> {
    pages::PageFile file(job.database, pages::PageFile::Access::write);
    file.database().exec("PRAGMA synchronous = OFF; PRAGMA cache_size = -4096");
    if (job.staged.empty()) {
      file.database().exec("PRAGMA wal_checkpoint(PASSIVE)");
    } else {
      commit_staged(file, job);
    }
    return {};
  });
}

std::string encode(const HelperJob& job) {
  Encoder out;
  out.put(std::string_view(job.database));
  out.put(std::string_view(job.staged));
  out.put(job.page_count);
  return out.take();
}

int run_helper() {
  std::string message(kMostHelperMessageBytes, '\0');
  while (true) {
    const ssize_t size = ::recv(kHelperSocket, message.data(), message.size(), 0);
    if (size <= 0) return size == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
    Decoder in(std::string_view(message).substr(0, static_cast<std::size_t>(size)));
    const HelperJob job{.database = in.get_string(),
                        .staged = in.get_string(),
                        .page_count = in.get<std::uint32_t>()};
    if (in.failed()) return EXIT_FAILURE;
    const Result<void> done = run_job(job);
    const std::string response = done ? "+" : "-" + done.error().message;
    ::send(kHelperSocket, response.data(), response.size(), MSG_NOSIGNAL);
  }
}

}  // namespace quorate::mount
