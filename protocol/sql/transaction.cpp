#include "protocol/sql/transaction.hpp"

#include "base/data/bytes.hpp"

namespace quorate {

Digest answer_digest(const Result<StatementResult>& answer) {
  Encoder out;
  if (!answer) {
    out.put(static_cast<std::uint8_t>(answer.error().code));
    if (const auto& constraint = answer.error().constraint) {
      out.put(std::string_view(constraint->kind));
      out.put(std::string_view(constraint->table));
      for (const std::string& column : constraint->columns) out.put(std::string_view(column));
    }
    return digest_of(out.take());
  }
  out.put(answer->rows_affected);
  out.put(answer->last_insert_id);
  out.put(static_cast<std::uint32_t>(answer->columns.size()));
  for (const std::string& column : answer->columns) out.put(std::string_view(column));
  for (const Row& row : answer->rows) {
    for (const Value& value : row) out.put(value);
  }
  return digest_of(out.take());
}

}  // namespace quorate
