// Decodes the body of POST /v1/query and the parameters of GET /v1/query, and writes the response
// around the rows.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "core/cluster/cluster_config.hpp"
#include "core/coordinator/coordinator.hpp"
#include "protocol/sql/query.hpp"
#include "server/http/http_message.hpp"
#include "server/json/json_reader.hpp"
#include "server/json/rows_json.hpp"

namespace quorate {

struct QueryRequest {
  Query query;
  // It was sent as "queries", so the answer has a list of results.
  bool is_list = false;
  ReadConsistency consistency = ReadConsistency::linearizable;
  std::uint64_t min_index = 0;
  // Empty means any node.
  std::string node = {};
  RowShape shape = RowShape::arrays;
  std::chrono::milliseconds timeout;
  // For each query, whether the client has sent max_rows.
  std::vector<bool> may_be_cut = {};
};

// Errors: malformed_request, limit_exceeded.
Result<QueryRequest> decode_query(JsonValue& body, const CoreLimits& limits);

// Returns result_too_large if a result lacks rows although the client has not asked for that.
Result<void> check_complete(const QueryRequest& request, const QueryResult& result);

// Converts the query parameters of a URL to the body of the equivalent POST request. Skips
// "integers" and "formulas", which are never part of a body. Errors: those of read_json() for
// "params"; malformed_request if a parameter is given twice.
Result<JsonValue> query_parameters_as_json(const std::vector<QueryParameter>& parameters,
                                           const JsonLimits& limits);

// Appends "columns":[...],"types":[...],"rows":[
void append_result_head(std::string& out, const QueryResult& result);
// Appends ],"truncated":false
void append_result_tail(std::string& out, const QueryResult& result);
// Appends ,"index":7,"node":"n1"}
void append_answer_tail(std::string& out, const QueryResponse& answer);

}  // namespace quorate
