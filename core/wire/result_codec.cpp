#include "core/wire/result_codec.hpp"

namespace quorate {
namespace {

// Minimum encoded size of each item.
constexpr std::size_t kResultBytes = 24;
constexpr std::size_t kColumnBytes = 4;
constexpr std::size_t kRowBytes = 4;
constexpr std::size_t kResultValueBytes = 1;

void put(Encoder& out, const StatementResult& result) {
  out.put(result.rows_affected);
  out.put(result.last_insert_id);
  out.put(static_cast<std::uint32_t>(result.columns.size()));
  for (const std::string& column : result.columns) out.put(std::string_view(column));
  out.put(static_cast<std::uint32_t>(result.rows.size()));
  for (const Row& row : result.rows) {
    out.put(static_cast<std::uint32_t>(row.size()));
    for (const Value& value : row) out.put(value);
  }
}

StatementResult get_result(Decoder& in) {
  StatementResult result;
  result.rows_affected = in.get<std::int64_t>();
  result.last_insert_id = in.get<std::int64_t>();
  result.columns.resize(in.get_count(kColumnBytes));
  for (std::string& column : result.columns) column = in.get_string();
  result.rows.resize(in.get_count(kRowBytes));
  for (Row& row : result.rows) {
    row.resize(in.get_count(kResultValueBytes));
    for (Value& value : row) value = in.get_value();
  }
  return result;
}

}  // namespace

std::size_t size_of(const TransactionResult& result) {
  std::size_t bytes = 0;
  for (const StatementResult& statement : result.statements) {
    bytes += sizeof(StatementResult);
    for (const std::string& column : statement.columns)
      bytes += sizeof(std::string) + column.size();
    for (const Row& row : statement.rows) {
      for (const Value& value : row) bytes += size_of(value);
    }
  }
  return bytes;
}

void put(Encoder& out, const TransactionResult& result) {
  out.put(static_cast<std::uint32_t>(result.statements.size()));
  for (const StatementResult& statement : result.statements) put(out, statement);
}

TransactionResult get_transaction_result(Decoder& in) {
  TransactionResult result;
  result.statements.resize(in.get_count(kResultBytes));
  for (StatementResult& statement : result.statements) statement = get_result(in);
  return result;
}

}  // namespace quorate
