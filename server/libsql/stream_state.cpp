#include "server/libsql/stream_state.hpp"

#include <algorithm>

#include "base/util/quoting.hpp"
#include "server/api/transactions/transaction_fate.hpp"

namespace quorate {
namespace {

constexpr std::size_t kSavepointBytes = 4;
constexpr std::size_t kStoredBytes = 12;
// Stands for a counter without a value.
constexpr std::int64_t kNoCounter = INT64_MIN;

bool has_do_update(std::string_view sql) {
  SqlLexer lexer(sql);
  bool follows_do = false;
  while (const SqlToken token = lexer.next()) {
    if (follows_do && token.is("UPDATE")) return true;
    follows_do = token.is("DO");
  }
  return false;
}

}  // namespace

void StreamState::note_break(const Error& error) {
  if (error.statement) return;
  if (error.code == ErrorCode::version_conflict) broken = Broken::by_others;
  if (error.code == ErrorCode::idempotency_key_reused) broken = Broken::by_commit;
}

Error StreamState::refusal() const {
  if (broken == Broken::by_commit) {
    return {.code = ErrorCode::sql_error, .message = already_committed().message};
  }
  if (broken == Broken::by_doubt) {
    return {.code = ErrorCode::leadership_lost,
            .message = "The transaction may have been committed. Look before you run it again.",
            .outcome = Outcome::unknown};
  }
  if (broken == Broken::by_others) {
    return {.code = ErrorCode::version_conflict,
            .message =
                "Serialization conflict: data that this transaction read has changed. Roll it "
                "back, and begin it again."};
  }
  return {.code = ErrorCode::sql_error,
          .message = "An error has ended this transaction, as OR ROLLBACK says. Roll it back."};
}

// An upsert that updates, or an INSERT that is ignored, leaves the last row id as it was. Any other
// INSERT reports none: its row has the id 0, or no id at all.
void StreamState::note_write(LibsqlAnswer& answer, std::string_view sql, SqlDialect dialect) {
  const std::string verb = scan_sql(sql, dialect).verb;
  counters.note(verb, answer.last_insert_id, answer.rows_affected);
  if (answer.last_insert_id != 0 || dialect != SqlDialect::sqlite) return;
  answer.is_insert = inserts_rows(verb) && (answer.rows_affected == 0 || has_do_update(sql));
  if (answer.is_insert) answer.last_insert_id = counters.last_insert_id.value_or(0);
}

std::optional<std::size_t> StreamState::find_savepoint(const SqlScan& scan) const {
  const auto found =
      std::ranges::find(savepoints.rbegin(), savepoints.rend(), unquoted(scan.words.back()));
  if (found == savepoints.rend()) return std::nullopt;
  return static_cast<std::size_t>(savepoints.rend() - found) - 1;
}

void StreamState::end_transaction() {
  is_in_transaction = is_read_only = is_savepoint = has_failed_commit = false;
  broken = Broken::no;
  savepoints.clear();
  pragmas.end_transaction();
}

void StreamState::put(Encoder& out) const {
  out.put(static_cast<std::uint8_t>(is_in_transaction));
  out.put(static_cast<std::uint8_t>(is_read_only));
  out.put(static_cast<std::uint8_t>(is_savepoint));
  out.put(static_cast<std::uint8_t>(broken));
  out.put(counters.last_insert_id.value_or(kNoCounter));
  out.put(counters.changes.value_or(kNoCounter));
  out.put(static_cast<std::uint32_t>(savepoints.size()));
  for (const std::string& name : savepoints) out.put(std::string_view(name));
  out.put(static_cast<std::uint32_t>(stored.size()));
  for (const auto& [id, sql] : stored) {
    out.put(id);
    out.put(std::string_view(sql));
  }
  pragmas.put(out);
}

void StreamState::get(Decoder& in) {
  is_in_transaction = in.get_bool();
  is_read_only = in.get_bool();
  is_savepoint = in.get_bool();
  const auto why = in.get<std::uint8_t>();
  if (why > static_cast<std::uint8_t>(Broken::by_doubt)) in.refuse();
  broken = static_cast<Broken>(why);
  for (std::optional<std::int64_t>* counter : {&counters.last_insert_id, &counters.changes}) {
    const auto value = in.get<std::int64_t>();
    *counter = value == kNoCounter ? std::nullopt : std::optional(value);
  }
  savepoints.resize(in.get_count(kSavepointBytes));
  for (std::string& name : savepoints) name = in.get_string();
  for (std::uint32_t left = in.get_count(kStoredBytes); left != 0; --left) {
    const auto id = in.get<std::int64_t>();
    stored[id] = in.get_string();
  }
  pragmas.get(in);
}

}  // namespace quorate
