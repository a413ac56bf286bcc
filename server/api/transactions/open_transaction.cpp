#include "server/api/transactions/open_transaction.hpp"

#include <algorithm>
#include <chrono>

#include "base/secrets/secrets.hpp"
#include "base/sql/sql_words.hpp"
#include "base/util/random_number.hpp"
#include "base/util/unix_time.hpp"
#include "core/data/commit_key.hpp"
#include "core/data/write_lock_steps.hpp"
#include "server/api/handler_tools.hpp"
#include "server/api/idempotency_header.hpp"
#include "server/api/transactions/transaction_fate.hpp"
#include "server/api/transactions/transaction_reads.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::int64_t kClockSkewMs = 60'000;

bool selects(const std::string& verb) {
  return verb == "SELECT" || verb == "VALUES";
}

bool is_selection(const Statement& statement) {
  return selects(scan_sql(statement.sql).verb);
}

bool is_about_rows(const Statement& statement) {
  const std::string verb = scan_sql(statement.sql).verb;
  return selects(verb) || verb == "INSERT" || verb == "REPLACE" || verb == "UPDATE" ||
         verb == "DELETE";
}

bool may_be_read(const Statement& statement) {
  const std::string verb = scan_sql(statement.sql).verb;
  return selects(verb) || verb == "EXPLAIN" || (verb == "PRAGMA" && !statement.sql.contains('='));
}

}  // namespace

void OpenTransaction::begin(TransactionKind kind, std::optional<std::string> id) {
  give_up_turn();
  may_be_repeated_ = id.has_value();
  log_.begin(id ? std::move(*id)
                : to_string(Digest{.high = random_number(), .low = random_number()}));
  const SharedValue<Rights>& rights = request_.context.rights;
  const bool gets_turn = !rights || rights->allow_writing();
  kind_ = kind == TransactionKind::immediate && !gets_turn ? TransactionKind::deferred : kind;
  if (!can_run_again()) kind_ = TransactionKind::immediate;
  if (kind_ == TransactionKind::concurrent) log_.carry_all();
  may_be_committed_ = is_rolled_back_ = false;
  savepoints_ = {};
  savepoints_.are_real = can_run_again();
  began_ms_ = 0;
  lock_.reset({});
  read_index_ = 0;
}

std::string OpenTransaction::key() const {
  return commit_key(log_.id());
}

std::uint64_t OpenTransaction::turn() const {
  const RequestContext& context = request_.context;
  if (!context.login || context.login->user == context.user)
    return parse_digest(log_.id()).low | 1U;
  // The leader tells turns apart by their logins, which all who have the same role share.
  constexpr std::size_t kDigits = 32;
  return parse_digest(secret_digest(context.user + '\n' + log_.id()).substr(0, kDigits)).low | 1U;
}

awaitable<Result<WriteReceipt>> OpenTransaction::run(std::vector<Statement> more) {
  return go_on(std::move(more), Purpose::run);
}

awaitable<Result<WriteReceipt>> OpenTransaction::attempt(std::vector<Statement> more) {
  return go_on(std::move(more), Purpose::attempt);
}

awaitable<Result<WriteReceipt>> OpenTransaction::commit(std::vector<Statement> more) {
  may_be_committed_ = true;
  return go_on(std::move(more), Purpose::commit);
}

awaitable<Result<WriteReceipt>> OpenTransaction::preview(Statement statement) {
  const std::size_t known = size();
  std::vector<Statement> more;
  more.push_back(std::move(statement));
  Result<WriteReceipt> receipt = co_await attempt(std::move(more));
  if (auto forgotten = shorten(known); !forgotten) co_return fail(forgotten);
  co_return receipt;
}

awaitable<Result<WriteReceipt>> OpenTransaction::go_on(std::vector<Statement> more,
                                                       Purpose purpose) {
  const std::size_t limit = access_.limits.statements_per_transaction;
  if (size() + more.size() > limit) {
    co_return fail(ErrorCode::limit_exceeded,
                   "A transaction has at most " + std::to_string(limit) + " statements.");
  }
  const bool commits = purpose == Purpose::commit;
  if (began_ms_ == 0) began_ms_ = unix_ms();
  transactions_.active.note(active_id());
  for (std::size_t i = 0; !commits && i < more.size(); ++i) more[i].repetition = new_repetition();
  const bool reads = !commits && is_reading() && more.size() == 1 &&
                     (kind_ == TransactionKind::read_only || may_be_read(more.front()));
  Result<WriteReceipt> receipt = WriteReceipt{};
  if (reads) receipt = co_await read(more.front());
  const bool is_write = !receipt && receipt.error().code == ErrorCode::forbidden_sql;
  if (!reads || (is_write && kind_ != TransactionKind::read_only)) {
    end_moment();
    if (kind_ == TransactionKind::deferred) kind_ = TransactionKind::immediate;
    Result<void> sent;
    if (!commits) sent = co_await send_savepoints();
    receipt = sent ? Result<WriteReceipt>() : fail(sent);
    if (sent) receipt = co_await step(more, commits);
  }
  keep(std::move(more), receipt, purpose);
  transactions_.active.note(active_id());
  if (commits && receipt) transactions_.active.end(active_id());
  if (receipt) co_return receipt;
  if (!commits) receipt.error().outcome = Outcome::not_applied;
  co_return fail(co_await explain(std::move(receipt.error())));
}

awaitable<Result<void>> OpenTransaction::send_savepoints() {
  const std::size_t place = size();
  if (savepoints_.count() > access_.limits.statements_per_transaction)
    co_return fail(ErrorCode::limit_exceeded, "The transaction has too many savepoints.");
  std::vector<Statement> unsent = savepoints_.unsent();
  if (savepoints_.are_real && !unsent.empty()) {
    for (Statement& statement : unsent) statement.repetition = new_repetition();
    Result<WriteReceipt> receipt = co_await step(unsent, false);
    keep(std::move(unsent), receipt, Purpose::attempt);
    if (!receipt) {
      // As by an engine without savepoints.
      const ErrorCode code = receipt.error().code;
      const bool is_refused = std::exchange(receipt.error().statement, std::nullopt) &&
                              (code == ErrorCode::sql_error || code == ErrorCode::forbidden_sql);
      if (!is_refused) co_return fail(receipt);
      savepoints_.are_real = false;
    }
  }
  savepoints_.note_sent(place);
  co_return Result<void>();
}

awaitable<Result<void>> OpenTransaction::release(std::size_t depth) {
  if (savepoints_.are_real && savepoints_.place_of(depth)) {
    const Result<WriteReceipt> released = co_await attempt({Savepoints::release(depth)});
    if (!released) co_return fail(released);
  }
  savepoints_.keep(depth);
  co_return Result<void>();
}

awaitable<Result<void>> OpenTransaction::roll_back_to(std::size_t depth) {
  const std::optional<std::size_t> place = savepoints_.place_of(depth);
  Result<void> undone;
  if (place && savepoints_.are_real) {
    const Result<WriteReceipt> receipt = co_await attempt({Savepoints::roll_back_to(depth)});
    if (!receipt) undone = fail(receipt);
  }
  // After OR ROLLBACK and its like, the database has no savepoint left.
  const bool is_ended = !undone && undone.error().code == ErrorCode::constraint_failed;
  if (place && (is_ended || !savepoints_.are_real)) undone = shorten(*place);
  if (undone) savepoints_.keep(depth + 1);
  co_return undone;
}

// The earlier reads are checked again only if the node could not keep their moment.
awaitable<Result<WriteReceipt>> OpenTransaction::read(Statement statement) {
  has_read_ = true;
  const ReadSnapshot snapshot{.moment = turn(), .index = read_index_};
  Result<WriteReceipt> receipt =
      co_await read_together(access_, request_, {statement}, deadline_, snapshot);
  if (receipt && size() != 0 && receipt->index != read_index_) {
    Result<std::vector<Statement>> all = earlier_statements();
    if (!all) co_return fail(all);
    std::erase_if(*all, [](const Statement& each) { return each.repetition->has_failed; });
    const std::size_t earlier = all->size();
    all->push_back(std::move(statement));
    receipt = co_await read_together(access_, request_, *all, deadline_, snapshot);
    bool has_changed = !receipt && is_answer(receipt.error().code) &&
                       receipt.error().statement.value_or(earlier) < earlier;
    for (std::size_t i = 0; receipt && i < earlier; ++i)
      has_changed |= answer_digest(receipt->result.statements[i]) != (*all)[i].repetition->answer;
    if (has_changed) co_return fail(serialization_conflict());
    receipt = of_last(std::move(receipt), earlier, 1);
  }
  if (receipt) read_index_ = receipt->index;
  co_return receipt;
}

awaitable<Result<WriteReceipt>> OpenTransaction::step(const std::vector<Statement>& more,
                                                      bool commits) {
  // A commit that has no turn needs none.
  if (!commits && kind_ == TransactionKind::immediate) lock_.request(turn());
  Transaction next{.statements = more,
                   .checks_references_at_end = checks_references_at_end,
                   .keeps_orphans = keeps_orphans};
  if (commits) {
    // The key is for the same request, whether the earlier statements are sent or not.
    next.lock = LockStep::continuation(lock_.state().id, log_.progress());
    give_key(next, key(), access_.limits);
  }
  if (lock_.is_open()) {
    Result<WriteReceipt> receipt = co_await lock_.send(next, deadline_);
    if (receipt || !must_reopen(receipt.error())) co_return receipt;
  }
  if (lock_.state().losses >= WriteLockClient::kMostLosses && !commits) {
    co_return fail(ErrorCode::statement_timeout,
                   "The transaction has lost the write lock " +
                       std::to_string(WriteLockClient::kMostLosses) +
                       " times, because others waited to write. Make it shorter, or raise "
                       "--turn-silence-ms and --turn-time-ms.");
  }
  Result<std::vector<Statement>> earlier = earlier_statements();
  if (!earlier) co_return fail(earlier);
  const std::size_t replayed = earlier->size();
  next.statements = std::move(*earlier);
  next.statements.insert(next.statements.end(), more.begin(), more.end());
  // It must not run on top of its own commit. No request has this digest.
  if (!commits && (may_be_committed_ || may_be_repeated_)) next.key = {.key = key()};
  co_return co_await lock_.send(std::move(next), deadline_, replayed);
}

void OpenTransaction::end_moment() {
  if (std::exchange(has_read_, false)) access_.database.end_moment(turn());
}

// A failure that the client sees must happen again, if the transaction is run again.
void OpenTransaction::keep(std::vector<Statement> more, const Result<WriteReceipt>& receipt,
                           Purpose purpose) {
  const bool commits = purpose == Purpose::commit;
  if (commits) lock_.reopen();
  if (commits && receipt) {
    lock_.forget();
    return log_.forget();
  }
  // Another connection may answer a PRAGMA differently.
  if (is_reading() && !std::ranges::all_of(more, is_selection)) return;
  for (Statement& statement : more) {
    if (!statement.repetition) statement.repetition = new_repetition();
  }
  Transaction sent{.statements = std::move(more)};
  const std::vector<Repetition> answers =
      receipt ? answers_of(sent, receipt->result) : answers_of(sent, receipt.error());
  if (answers.empty()) return;
  if (!commits) lock_.continue_from(log_.progress());
  if (!receipt) {
    // A commit fails for a deferred foreign key, although each statement has succeeded.
    const auto& constraint = receipt.error().constraint;
    const bool may_be_deferred = commits && constraint && constraint->kind == "foreign_key";
    const auto undone = std::span(sent.statements).first(answers.size() - 1);
    if (purpose == Purpose::attempt || may_be_deferred ||
        !std::ranges::all_of(undone, is_about_rows))
      return;
  }
  for (std::size_t i = 0; i < answers.size(); ++i) {
    sent.statements[i].repetition = answers[i];
    log_.add(std::move(sent.statements[i]));
  }
  if (!commits) lock_.continue_from(log_.progress());
}

Result<std::vector<Statement>> OpenTransaction::earlier_statements() const {
  if (!can_run_again() && size() != 0) {
    return fail(
        ErrorCode::version_conflict,
        "The transaction has ended: it conflicted with another one, was silent for too long, or "
        "was begun in another process. Begin it again.");
  }
  if (auto all = log_.all()) return std::move(*all);
  return fail(ErrorCode::version_conflict,
              "The transaction has to be run again, and this process does not have its statements. "
              "Begin it again.");
}

Result<void> OpenTransaction::shorten(std::size_t size) {
  if (size == log_.size()) return {};
  if (!can_run_again()) {
    return fail(ErrorCode::not_supported,
                "With PostgreSQL, a transaction can only be rolled back as a whole.");
  }
  if (!log_.shorten(size)) return fail(earlier_statements());
  savepoints_.note_shortened(size);
  lock_.reopen();
  return {};
}

// What looks like a conflict may be the transaction's own commit, whose answer was lost.
awaitable<Error> OpenTransaction::explain(Error error) {
  may_be_committed_ |= may_be_repeated_ && error.code == ErrorCode::idempotency_key_reused;
  const bool is_conflict = error.code == ErrorCode::version_conflict && !error.statement;
  if (!may_be_committed_ || (!is_conflict && error.code != ErrorCode::idempotency_key_reused))
    co_return error;
  Result<TransactionFate> fate = co_await look_up_fate(access_.database, key(), options());
  if (!fate) {
    fate.error().outcome = Outcome::unknown;
    co_return fate.error();
  }
  if (*fate == TransactionFate::committed) co_return already_committed();
  is_rolled_back_ = *fate == TransactionFate::rolled_back;
  if (is_rolled_back_) {
    co_return Error{.code = ErrorCode::sql_error,
                    .message = "An earlier request has rolled this transaction back."};
  }
  if (*fate == TransactionFate::in_doubt) error.outcome = Outcome::unknown;
  co_return error;
}

// A commit has its id as the key, which another transaction can take.
awaitable<Result<void>> OpenTransaction::roll_back() {
  if (!may_be_committed_ || kind_ == TransactionKind::read_only) {
    co_await lock_.roll_back(deadline_);
    give_up_turn();
    co_return Result<void>();
  }
  // One that has only read must not wait for a writer.
  if (is_reading()) {
    const Result<TransactionFate> fate = co_await look_up_fate(access_.database, key(), options());
    if (!fate) co_return fail(fate);
    if (*fate == TransactionFate::committed) co_return fail(already_committed());
    if (*fate != TransactionFate::in_doubt) co_return Result<void>();
  }
  Transaction nothing = rollback_under(key(), access_.limits);
  if (lock_.is_requested() || kind_ != TransactionKind::concurrent)
    nothing.lock = LockStep::opening(turn());
  const Result<WriteReceipt> taken =
      co_await write_transaction(access_.database, std::move(nothing), options());
  if (!taken && taken.error().code == ErrorCode::idempotency_key_reused)
    co_return fail(already_committed());
  // What is applied under the key is an earlier rollback.
  if (!taken && taken.error().outcome != Outcome::applied) co_return fail(taken);
  lock_.forget();
  transactions_.active.end(active_id());
  log_.forget();
  co_return Result<void>();
}

void OpenTransaction::give_up_turn() {
  if (began_ms_ != 0) transactions_.active.end(active_id());
  end_moment();
  lock_.release();
}

void OpenTransaction::put(Encoder& out) const {
  log_.put(out);
  savepoints_.put(out);
  out.put(static_cast<std::uint8_t>(checks_references_at_end));
  out.put(static_cast<std::uint8_t>(kind_));
  out.put(began_ms_);
  out.put(static_cast<std::uint8_t>(lock_.is_requested()));
  out.put(static_cast<std::uint8_t>(lock_.is_open()));
  out.put(lock_.state().losses);
  out.put(read_index_);
}

Result<void> OpenTransaction::get(Decoder& in) {
  const bool is_recent = log_.get(in);
  savepoints_.get(in, size());
  may_be_committed_ = true;
  checks_references_at_end = in.get_bool();
  const auto kind = in.get<std::uint8_t>();
  if (kind > static_cast<std::uint8_t>(TransactionKind::concurrent)) in.refuse();
  kind_ = static_cast<TransactionKind>(kind);
  began_ms_ = in.get<std::int64_t>();
  const bool is_requested = in.get_bool();
  const bool is_open = in.get_bool();
  lock_.reset({.losses = in.get<std::uint8_t>()});
  if (is_requested && !in.failed()) lock_.request(turn());
  if (is_open) lock_.continue_from(log_.progress());
  read_index_ = in.get<std::uint64_t>();
  has_read_ = is_reading() && began_ms_ != 0;
  const std::int64_t now = unix_ms();
  if (began_ms_ > now + kClockSkewMs) in.refuse();
  const std::int64_t earliest_ms = now - std::chrono::milliseconds(kLongestTransaction).count();
  if (is_recent && (began_ms_ == 0 || began_ms_ >= earliest_ms)) return {};
  return fail(ErrorCode::malformed_request,
              "The transaction began more than 10 minutes ago. If its commit was sent, it may have "
              "been committed.",
              Outcome::unknown);
}

}  // namespace quorate
