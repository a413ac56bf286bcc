// Looks up the table that an upload goes into.
#pragma once

#include "server/api/database_access.hpp"
#include "server/api/ingest/ingest_options.hpp"
#include "server/api/ingest/json_records.hpp"

namespace quorate {

// Errors of both: not_found for the table, and those of reading its description.

// Has no columns if the table is new, or if the upload has a statement.
boost::asio::awaitable<Result<CsvTarget>> find_csv_target(const DatabaseAccess& access,
                                                          const HttpRequest& request,
                                                          const IngestOptions& options);

boost::asio::awaitable<Result<RecordTarget>> find_record_target(const DatabaseAccess& access,
                                                                const HttpRequest& request,
                                                                const IngestOptions& options);

}  // namespace quorate
