#include "server/api/idempotency_header.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "core/wire/transaction_codec.hpp"

namespace quorate {

namespace {

// Returns a digest that is equal for the same transaction. The client's timeout is not part
// of it.
Digest digest_of_request(const Transaction& transaction) {
  Encoder out;
  put_statements(out, transaction);
  out.put(static_cast<std::uint8_t>(transaction.mode.has_value()));
  out.put(static_cast<std::uint8_t>(transaction.mode.value_or(ConsistencyMode::quorum)));
  if (transaction.checks_references_at_end) out.put(std::uint8_t{1});
  return digest_of(out.take());
}

ParameterRows with_sorted_names(const ParameterRows& rows) {
  std::vector<std::size_t> order(rows.width());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::sort(order, {},
                    [&](std::size_t i) -> const std::string& { return rows.names()[i]; });
  ParameterRowsWriter sorted;
  for (ParameterRowsReader reader(rows); reader.next(); sorted.end_row()) {
    for (const std::size_t i : order) sorted.put(to_value(reader.row()[i]));
  }
  ParameterRows::Names names = rows.names();
  std::ranges::sort(names);
  return sorted.take(rows.width(), std::move(names));
}

// Returns nullopt if all named parameters are in the order of their names already.
std::optional<Transaction> with_sorted_names(const Transaction& transaction) {
  constexpr auto kName = &std::pair<std::string, Value>::first;
  const auto is_sorted = [&](const Statement& each) {
    return std::ranges::is_sorted(each.parameters.named, {}, kName) &&
           std::ranges::is_sorted(each.rows.names());
  };
  if (std::ranges::all_of(transaction.statements, is_sorted)) return std::nullopt;
  Transaction sorted = transaction;
  for (Statement& each : sorted.statements) {
    std::ranges::sort(each.parameters.named, {}, kName);
    if (!std::ranges::is_sorted(each.rows.names())) each.rows = with_sorted_names(each.rows);
  }
  return sorted;
}

std::string_view without_quotes(std::string_view text) {
  const bool quoted = text.size() >= 2 && text.front() == '"' && text.back() == '"';
  return quoted ? text.substr(1, text.size() - 2) : text;
}

}  // namespace

Result<void> check_idempotency_key(std::string_view key) {
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  if (!key.empty() && key.size() <= kMaxIdempotencyKeyBytes &&
      std::ranges::all_of(key, is_printable))
    return {};
  return fail(ErrorCode::malformed_request, "An Idempotency-Key has 1 to " +
                                                std::to_string(kMaxIdempotencyKeyBytes) +
                                                " printable ASCII characters.");
}

Result<std::optional<std::string>> idempotency_key_of(const HttpRequest& request) {
  const std::size_t count = request.headers.count("Idempotency-Key");
  if (count == 0) return std::nullopt;
  if (count > 1)
    return fail(ErrorCode::malformed_request, "There is more than one header Idempotency-Key.");
  const std::string_view key = without_quotes(request.headers.find("Idempotency-Key"));
  if (auto valid = check_idempotency_key(key); !valid) return fail(valid);
  return std::string(key);
}

Result<std::string> upload_key_of(const HttpRequest& request) {
  Result<std::optional<std::string>> key = idempotency_key_of(request);
  if (!key) return fail(key);
  if (!*key) return std::string();
  if ((*key)->size() <= kMaxUploadKeyBytes) return std::move(**key);
  return fail(ErrorCode::malformed_request, "The Idempotency-Key of an upload has at most " +
                                                std::to_string(kMaxUploadKeyBytes) +
                                                " characters.");
}

void give_key(Transaction& transaction, std::string key, const CoreLimits& limits) {
  transaction.key = {.key = std::move(key),
                     .request = digest_of_request(transaction),
                     .keep_us = std::chrono::microseconds(*limits.key_retention).count()};
  if (const std::optional<Transaction> sorted = with_sorted_names(transaction))
    transaction.key->as_sent = std::exchange(transaction.key->request, digest_of_request(*sorted));
}

Result<void> take_idempotency_key(const HttpRequest& request, const CoreLimits& limits,
                                  Transaction& transaction) {
  Result<std::optional<std::string>> key = idempotency_key_of(request);
  if (!key) return fail(key);
  if (*key) give_key(transaction, std::move(**key), limits);
  return {};
}

}  // namespace quorate
