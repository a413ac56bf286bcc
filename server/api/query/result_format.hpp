// Formats of a streamed result: NDJSON and CSV.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "protocol/sql/query.hpp"
#include "server/json/rows_json.hpp"

namespace quorate {

class ResultFormat {
 public:
  virtual ~ResultFormat() = default;
  // Returns a string literal.
  virtual std::string_view content_type() const = 0;
  virtual void begin(std::string& out, const ResultHead& head, const std::string& node) = 0;
  virtual void row(std::string& out, const Row& row) = 0;
  virtual void end(std::string& out, std::uint64_t rows, bool truncated) = 0;
  // Called instead of end() if the query fails. `problem` is the problem document.
  virtual void failure(std::string& out, const std::string& problem) = 0;
};

// One JSON value per line: {"columns":[...],"types":[...],"node":"n1","index":7}, then the rows,
// then {"end":true,"rows":2,"truncated":false} or {"error":{...}}.
std::unique_ptr<ResultFormat> make_ndjson(RowShape shape, const ResultHead& head,
                                          IntegerStyle integers);

// RFC 4180, with a header line of column names. NULL is an empty field, empty text is "". BLOBs,
// and text that is not valid UTF-8, are base64. Infinities are Infinity and -Infinity. Nothing
// marks the end. With `escapes_formulas`, text that a spreadsheet would run gets an apostrophe.
std::unique_ptr<ResultFormat> make_csv(bool escapes_formulas = false);

}  // namespace quorate
