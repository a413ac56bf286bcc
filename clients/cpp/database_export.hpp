// Saves a database of a running cluster as a SQLite file.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>

#include "clients/cpp/api_client.hpp"

namespace quorate {

// Downloads the client's database from the node that answered last, in constant memory, and returns
// its size. The file gets its name only once it is complete and durable. Blocks. Errors: the file
// exists or cannot be written; that of the response; io_error, if none arrives whole.
Result<std::uint64_t> export_database(ApiClient& server, const std::filesystem::path& file,
                                      const std::function<void(std::uint64_t bytes)>& on_progress);

// Error: precondition_failed, if the file has a WAL or a journal with content, which SQLite would
// apply to it.
Result<void> check_no_journal(const std::filesystem::path& file);

}  // namespace quorate
