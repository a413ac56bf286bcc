// The query parameters of POST /v1/ingest.
#pragma once

#include <chrono>
#include <optional>

#include "common/csv/csv_options.hpp"
#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/transaction.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_reader.hpp"

namespace quorate {

inline constexpr std::size_t kIngestRows = 10'000;

struct IngestOptions {
  // The statement, without its rows.
  Statement statement;
  std::optional<ConsistencyMode> mode = {};
  // Applies to each transaction separately.
  std::chrono::milliseconds timeout;
  // nullopt puts all rows into a single transaction.
  std::optional<std::size_t> rows_per_transaction = kIngestRows;
  bool reports_progress = true;

  // Empty if the statement is given.
  std::string table = {};

  // The rest is for CSV, except for `csv.accepts_conversions`.
  bool is_csv = false;
  bool creates_table = false;
  bool is_preview = false;
  CsvOptions csv = {};
};

// Whether the body is application/octet-stream. Clients that send this cannot read NDJSON either.
bool is_file_upload(const HttpRequest& request);

// Errors: malformed_request, limit_exceeded.
Result<IngestOptions> decode_ingest(const HttpRequest& request, const JsonLimits& json_limits,
                                    const CoreLimits& limits);

}  // namespace quorate
