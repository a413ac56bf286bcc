// How a stream's state travels with the client.
#include "server/api/transactions/state_token.hpp"
#include "server/libsql/libsql_stream.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kVersion = 5;
constexpr std::size_t kSavepointBytes = 4;
constexpr std::size_t kStoredBytes = 12;
// Stands for a counter without a value.
constexpr std::int64_t kNoCounter = INT64_MIN;

}  // namespace

Result<std::string> LibsqlStream::baton() const {
  has_baton_ = true;
  Encoder out;
  out.put(kVersion);
  transaction_.put(out);
  out.put(static_cast<std::uint8_t>(is_in_transaction_));
  out.put(static_cast<std::uint8_t>(is_read_only_));
  out.put(static_cast<std::uint8_t>(is_savepoint_));
  out.put(static_cast<std::uint8_t>(broken_));
  out.put(counters_.last_insert_id.value_or(kNoCounter));
  out.put(counters_.changes.value_or(kNoCounter));
  out.put(static_cast<std::uint32_t>(savepoints_.size()));
  for (const std::string& name : savepoints_) out.put(std::string_view(name));
  out.put(static_cast<std::uint32_t>(stored_.size()));
  for (const auto& [id, sql] : stored_) {
    out.put(id);
    out.put(std::string_view(sql));
  }
  pragmas_.put(out);
  return to_token(access_, request_, out.take());
}

Result<void> LibsqlStream::resume(std::string_view baton) {
  const Result<std::string> state = from_token(access_, request_, baton);
  if (!state) return fail(state);
  has_baton_ = true;
  Decoder in(*state);
  const auto version = in.get<std::uint8_t>();
  if (auto known = transaction_.get(in); !known && !in.failed()) return known;
  is_in_transaction_ = in.get_bool();
  is_read_only_ = in.get_bool();
  is_savepoint_ = in.get_bool();
  const auto broken = in.get<std::uint8_t>();
  if (broken > static_cast<std::uint8_t>(Broken::by_doubt)) in.refuse();
  broken_ = static_cast<Broken>(broken);
  for (std::optional<std::int64_t>* counter : {&counters_.last_insert_id, &counters_.changes}) {
    const auto value = in.get<std::int64_t>();
    *counter = value == kNoCounter ? std::nullopt : std::optional(value);
  }
  savepoints_.resize(in.get_count(kSavepointBytes));
  for (std::string& name : savepoints_) name = in.get_string();
  if (savepoints_.size() != transaction_.savepoints()) in.refuse();
  for (std::uint32_t left = in.get_count(kStoredBytes); left != 0; --left) {
    const auto id = in.get<std::int64_t>();
    stored_[id] = in.get_string();
  }
  pragmas_.get(in);
  note_orphans();
  if (in.failed() || !in.at_end() || version != kVersion)
    return fail(ErrorCode::malformed_request, "The baton is none of this service.");
  return {};
}

}  // namespace quorate
