#include "clients/cpp/database_export.hpp"

#include <unistd.h>

#include <cstdio>
#include <string>
#include <string_view>

#include "base/files/file.hpp"
#include "clients/cpp/problem_particulars.hpp"
#include "clients/cpp/whole_write.hpp"

namespace quorate {
namespace {

// The server copies the whole database before it sends the first byte.
constexpr std::chrono::hours kLongestCopy{2};
constexpr std::string_view kSqliteHeader = "SQLite format 3";

std::unexpected<Error> refused_export(const ApiClient& server, const FetchedResponse& response) {
  const JsonTree problem = JsonTree::parse(response.body, nullptr, false);
  if (!problem.contains("detail") || !problem["detail"].is_string()) {
    return fail(ErrorCode::io_error,
                server.url() + " answered with status " + std::to_string(response.status) + ".");
  }
  std::unexpected<Error> failure = fail(ErrorCode::io_error, problem["detail"].get<std::string>());
  copy_particulars(problem, failure.error());
  return failure;
}

Result<std::uint64_t> download_into(ApiClient& server, const File& file,
                                    const std::filesystem::path& path,
                                    const std::function<void(std::uint64_t)>& on_progress) {
  std::uint64_t size = 0;
  std::string start;
  Result<void> writing;
  NodeRequest request{.method = "GET",
                      .path = "/v1/backup",
                      .resending = Resending::safe,
                      .time = {},
                      .silence = kLongestCopy};
  request.take_body = [&](std::string_view bytes) {
    start += bytes.substr(0, kSqliteHeader.size() - start.size());
    if (!write_whole(file, bytes)) writing = file_error("write", path);
    size += bytes.size();
    on_progress(size);
    return writing.has_value();
  };
  const Result<FetchedResponse> response = server.transfer(request);
  if (!writing) return fail(writing);
  if (!response) return fail(response);
  if (response->status != 200) return refused_export(server, *response);
  if (start != kSqliteHeader)
    return fail(ErrorCode::io_error, server.url() + " has not sent a SQLite file.");
  if (!file.sync()) return file_error("flush", path);
  return size;
}

}  // namespace

Result<std::uint64_t> export_database(ApiClient& server, const std::filesystem::path& file,
                                      const std::function<void(std::uint64_t)>& on_progress) {
  std::error_code ignored;
  if (std::filesystem::exists(std::filesystem::symlink_status(file, ignored))) {
    return fail(ErrorCode::precondition_failed,
                file.string() + " exists. Remove it, or choose another name.");
  }
  if (auto alone = check_no_journal(file); !alone) return fail(alone);
  const std::filesystem::path partial = file.string() + ".partial-" + std::to_string(::getpid());
  const File written(partial, O_WRONLY | O_CREAT | O_EXCL);
  if (!written.is_open()) return file_error("create", file);
  Result<std::uint64_t> size = download_into(server, written, file, on_progress);
  if (size && std::rename(partial.c_str(), file.c_str()) != 0) size = file_error("create", file);
  if (!size) {
    std::filesystem::remove(partial, ignored);
    return size;
  }
  if (auto durable = sync_directory(directory_of(file)); !durable) return fail(durable);
  return size;
}

Result<void> check_no_journal(const std::filesystem::path& file) {
  std::error_code error;
  // SQLite follows links before it names these files.
  std::filesystem::path target = std::filesystem::canonical(file, error);
  if (error) target = file;
  for (const char* suffix : {"-wal", "-journal"}) {
    const std::filesystem::path journal = with_suffix(target, suffix);
    if (std::filesystem::file_size(journal, error) == 0 || error) continue;
    return fail(ErrorCode::precondition_failed,
                journal.string() + " is not empty, and belongs to " + file.string() + ".");
  }
  return {};
}

}  // namespace quorate
