// Caches parsed statements by their SQL text.
#pragma once

#include <memory>
#include <string>
#include <unordered_map>

#include "base/util/error.hpp"
#include "engines/memory/syntax.hpp"

namespace quorate {

class ParsedStatementCache {
 public:
  // Returns the statement, parsing it if necessary. Errors: those of parse_statement().
  Result<std::shared_ptr<const ParsedStatement>> get(const std::string& sql);

 private:
  std::unordered_map<std::string, std::shared_ptr<const ParsedStatement>> statements_;
};

}  // namespace quorate
