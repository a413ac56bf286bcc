#include "core/wire/outcome_codec.hpp"

#include "core/wire/result_codec.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kOutcomeVersion = 1;

}  // namespace

std::string encode(const KeptOutcome& outcome) {
  const WriteReceipt& receipt = outcome.receipt;
  Encoder out;
  out.put(kOutcomeVersion);
  out.put(outcome.request.high);
  out.put(outcome.request.low);
  out.put(std::string_view(receipt.transaction_id));
  out.put(receipt.index);
  out.put(receipt.term);
  out.put(static_cast<std::uint8_t>(receipt.mode));
  put(out, receipt.result);
  return out.take();
}

std::size_t encoded_bytes(const TransactionResult& result) {
  Encoder out;
  put(out, result);
  return out.take().size();
}

Result<KeptOutcome> decode_kept_outcome(std::string_view bytes) {
  Decoder in(bytes);
  const auto version = in.get<std::uint8_t>();
  KeptOutcome outcome;
  outcome.request = {in.get<std::uint64_t>(), in.get<std::uint64_t>()};
  WriteReceipt& receipt = outcome.receipt;
  receipt.transaction_id = in.get_string();
  receipt.index = in.get<std::uint64_t>();
  receipt.term = in.get<std::uint64_t>();
  const auto mode = in.get<std::uint8_t>();
  receipt.mode = static_cast<ConsistencyMode>(mode);
  receipt.result = get_transaction_result(in);
  if (in.failed() || !in.at_end() || version != kOutcomeVersion || mode > 1)
    return fail(ErrorCode::corrupt, "The outcome that is kept under a key is damaged.");
  return outcome;
}

}  // namespace quorate
