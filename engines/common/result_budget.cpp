#include "engines/common/result_budget.hpp"

#include <algorithm>
#include <string>

#include "core/wire/outcome_codec.hpp"

namespace quorate {
namespace {

constexpr std::size_t kValueBytes = 8;
// Length of the longest number in JSON.
constexpr std::size_t kWrittenNumberBytes = 24;

bool is_control(char c) {
  return static_cast<unsigned char>(c) < 0x20;
}

// Returns the number of bytes that escaping adds to a text in JSON, where a control character
// becomes \u00XX. Most texts need no escaping, and a loop without an early exit checks many
// characters at once.
std::size_t escape_bytes(const std::string& text) {
  unsigned char has_any = 0;
  for (const char c : text)
    has_any |= static_cast<unsigned char>(is_control(c) || c == '"' || c == '\\');
  if (has_any == 0) return 0;
  return 5 * static_cast<std::size_t>(std::ranges::count_if(text, is_control)) +
         static_cast<std::size_t>(std::ranges::count(text, '"') + std::ranges::count(text, '\\'));
}

std::size_t written_bytes(const Value& value) {
  std::size_t written = kWrittenNumberBytes;
  if (const auto* text = std::get_if<std::string>(&value))
    written += text->size() + escape_bytes(*text);
  if (const auto* blob = std::get_if<Blob>(&value)) written += blob->bytes.size() / 3 * 4;
  return written;
}

}  // namespace

std::size_t payload_bytes(const Value& value) {
  if (const auto* text = std::get_if<std::string>(&value)) return kValueBytes + text->size();
  if (const auto* blob = std::get_if<Blob>(&value)) return kValueBytes + blob->bytes.size();
  return kValueBytes;
}

std::size_t payload_bytes(const Row& row) {
  std::size_t bytes = 0;
  for (const Value& value : row) bytes += payload_bytes(value);
  return bytes;
}

Result<void> ResultBudget::check(std::size_t bytes, std::size_t memory_bytes) {
  if (bytes > max_bytes_) {
    return fail(ErrorCode::result_too_large,
                "The result has more than " + std::to_string(max_bytes_) + " bytes.");
  }
  if (memory_.grow_to(memory_bytes)) return {};
  return fail(ErrorCode::overloaded,
              "Other results take up the memory that there is for them. Retry after 1 s.");
}

Result<void> ResultBudget::expect(std::size_t bytes) {
  return check(bytes_ + bytes, memory_bytes_ + bytes);
}

Result<void> ResultBudget::add(const Row& row) {
  if (rows_exhausted()) {
    return fail(ErrorCode::result_too_large,
                "The result has more than " + std::to_string(max_rows_) + " rows.");
  }
  ++rows_;
  for (const Value& value : row) {
    bytes_ += payload_bytes(value);
    const std::size_t written = quorate::written_bytes(value);
    written_bytes_ += written;
    memory_bytes_ += size_of(value) + written;
  }
  return check(bytes_, memory_bytes_);
}

Result<void> ResultBudget::add(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    bytes_ += kValueBytes + name.size();
    written_bytes_ += kValueBytes + name.size();
    memory_bytes_ += sizeof(name) + 2 * name.size();
  }
  return check(bytes_, memory_bytes_);
}

Result<void> check_kept(const Transaction& transaction, const TransactionResult& result,
                        const PrepareLimits& limits) {
  const std::size_t most = limits.kept_bytes();
  if (!transaction.key || is_only_tried(transaction) || encoded_bytes(result) <= most) return {};
  return fail(ErrorCode::result_too_large, "The result has more than the " + std::to_string(most) +
                                               " bytes that may be kept under an Idempotency-Key.");
}

}  // namespace quorate
