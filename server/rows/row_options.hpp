// Query parameters of the requests for tables and rows.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/json/json_writer.hpp"
#include "base/util/digest.hpp"
#include "base/util/error.hpp"
#include "core/cluster/cluster_config.hpp"
#include "protocol/sql/query.hpp"
#include "server/http/http_message.hpp"

namespace quorate {

inline constexpr std::size_t kDefaultPageRows = 100;
inline constexpr std::size_t kMaxPageRows = 1'000;

// The query parameter whose values begin with the column: where=status.eq.open
inline constexpr std::string_view kWhere = "where";

struct RowOptions {
  ReadConsistency consistency = ReadConsistency::linearizable;
  std::uint64_t min_index = 0;
  // For the whole request.
  Deadline deadline = {};
  std::optional<ConsistencyMode> mode = {};
  std::size_t limit = kDefaultPageRows;
  // Empty for the first page.
  std::string cursor = {};
  // Columns, or kWhere, with a condition such as eq.5.
  std::vector<std::pair<std::string, std::string>> filters = {};
  // Lists of names, with commas; see choose_page().
  std::string order = {};
  std::string columns = {};
  std::string embed = {};
  // count=exact
  bool counts = false;
  // An index or a time; empty for the present.
  std::string as_of = {};
  IntegerStyle integers = IntegerStyle::number;
  RequestContext context = {};
  // conversions=accept
  bool accepts_all_values = false;
  // See identify_request(). Set for a write with an Idempotency-Key.
  std::optional<Digest> meaning = {};
};

// Decodes the query parameters, which must be in `known`. Error: malformed_request for an unknown
// or repeated parameter, or a value out of range.
Result<RowOptions> decode_row_options(const HttpRequest& request, const CoreLimits& limits,
                                      std::initializer_list<std::string_view> known);

// The same for a page of rows, where all other query parameters are filters.
Result<RowOptions> decode_page_options(const HttpRequest& request, const CoreLimits& limits);

}  // namespace quorate
