// The requests of the libSQL protocol that HTTP and WebSocket have in common.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "server/api/database_access.hpp"
#include "server/libsql/libsql_json.hpp"

namespace quorate {

// A request to a stream. It no longer refers to stored SQL.
struct LibsqlRequest {
  enum class Kind : std::uint8_t { execute, batch, sequence, describe, get_autocommit };
  Kind kind = Kind::get_autocommit;
  // Of a batch. An `execute` has one.
  std::vector<LibsqlStep> steps = {};
  // Of a `sequence` or `describe`.
  std::string sql = {};

  // Roughly, the memory that it takes.
  std::size_t bytes() const;
};

// The "type" of a request or message; empty if it has none.
std::string libsql_type_of(JsonValue& object);

// Errors: malformed_request, also for any other type; limit_exceeded.
Result<LibsqlRequest> decode_libsql_request(std::string_view type, JsonValue& request,
                                            const StoredSql& stored, const DatabaseAccess& access);

// Error: malformed_request, if the object has no such member that is an integer.
Result<std::int64_t> need_libsql_id(JsonValue& object, std::string_view name);

// Carries out `store_sql` and `close_sql`. A request that fails changes nothing.
class SqlStore {
 public:
  static constexpr std::size_t kMaxTexts = 10'000;
  static constexpr std::size_t kMaxBytes = 8UL * 1024 * 1024;

  // The texts must outlive it, and change only through it.
  explicit SqlStore(StoredSql& texts);

  // Replaces a text with the same id. Errors: malformed_request, limit_exceeded, overloaded.
  Result<void> store(JsonValue& request, const CoreLimits& limits);
  // An unknown id is no error.
  Result<void> close(JsonValue& request);

 private:
  StoredSql& texts_;
  std::size_t bytes_ = 0;
  MemoryShare memory_;
};

}  // namespace quorate
