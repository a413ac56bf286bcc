#include "server/scripts/script_load.hpp"

#include <utility>

#include "base/util/random_number.hpp"
#include "common/dumps/dump_survey.hpp"
#include "server/api/handler_tools.hpp"

namespace quorate {
namespace {

using boost::asio::awaitable;

constexpr std::size_t kPartBytes = 2UL * 1024 * 1024;
// One step may build an index of the whole script's rows.
constexpr std::chrono::minutes kLongestStep{30};
// The only column in the result of a commit.
constexpr std::string_view kLoaded = "quorate_loaded";

bool is_commit_receipt(const WriteReceipt& receipt) {
  const std::vector<StatementResult>& results = receipt.result.statements;
  return !results.empty() && results.back().columns.size() == 1 &&
         results.back().columns.front() == kLoaded;
}

}  // namespace

ScriptLoad::ScriptLoad(const DatabaseAccess& access, RequestContext context, ScriptFile file,
                       DumpPlan plan, ScriptOptions options, std::optional<std::string> key)
    : access_(access),
      context_(std::move(context)),
      file_(std::move(file)),
      plan_(std::move(plan)),
      options_(options),
      key_{
          .key = key ? std::move(*key)
                     : "load-" + to_string(Digest{.high = random_number(), .low = random_number()}),
          .request = file_.digest(),
          .keep_us = std::chrono::microseconds(*access.limits.key_retention).count()},
      lock_(access.database, access.limits, context_) {
  begin_again();
}

ScriptLoad::~ScriptLoad() {
  lock_.release();
}

void ScriptLoad::begin_again() {
  reader_.emplace(access_.dialect, ScriptReader::Results::unwanted, plan_);
  offset_ = 0;
  is_read_ = false;
}

awaitable<Result<std::optional<WriteReceipt>>> ScriptLoad::advance() {
  Result<std::optional<WriteReceipt>> done = co_await run_next();
  if (done && *done) (*done)->result = {};
  if (done) co_return done;
  Error& error = done.error();
  if (lock_.start_over(error)) {
    begin_again();
    co_return std::nullopt;
  }
  plan_.explain(error);
  // They count within a part.
  error.statement.reset();
  error.params_index.reset();
  co_return done;
}

Result<ScriptPart> ScriptLoad::read_part() {
  for (std::size_t bytes = kPartBytes;; bytes = std::min(2 * bytes, kLongestStatementBytes)) {
    const Result<std::string> text = file_.read(offset_, bytes);
    if (!text) return fail(text);
    is_read_ = offset_ + text->size() == file_.size();
    if (auto whole = is_read_ ? reader_->finish(*text) : Result<void>(); !whole) return fail(whole);
    const std::size_t used = is_read_ ? text->size() : reader_->read(*text);
    offset_ += used;
    if (is_read_ || used != 0) return reader_->take();
    if (bytes == kLongestStatementBytes) {
      auto failure = fail(ErrorCode::limit_exceeded, "The statement is longer than " +
                                                         std::to_string(kLongestStatementBytes) +
                                                         " bytes, or lacks a closing quote.");
      name_line(failure.error(), reader_->line());
      return failure;
    }
  }
}

awaitable<Result<std::optional<WriteReceipt>>> ScriptLoad::run_next() {
  if (is_read_ && options_.is_dry_run) co_return opening_;
  if (is_read_) {
    Transaction commit = new_step({{.sql = "SELECT 1 AS " + std::string(kLoaded)}});
    commit.keeps_orphans = plan_.keeps_orphans;
    commit.key = key_;
    co_return co_await lock_.commit(std::move(commit), deadline_after(kLongestStep));
  }
  Result<ScriptPart> part = read_part();
  if (!part) co_return fail(part);
  if (part->statements.empty()) co_return std::nullopt;
  if (!lock_.is_open()) {
    Transaction opening = new_step({{.sql = "SELECT 1"}});
    opening.checks_references_at_end = reader_->checks_references_at_end();
    opening.keeps_orphans = plan_.keeps_orphans;
    opening.is_dump = plan_.dump_bytes != 0;
    if (!options_.is_dry_run) opening.key = key_;
    Result<WriteReceipt> opened =
        co_await lock_.try_step(std::move(opening), deadline_after(options_.timeout));
    if (!opened || is_commit_receipt(*opened)) co_return opened;
    opening_ = std::move(*opened);
  }
  Result<WriteReceipt> tried =
      co_await lock_.try_step(new_step(std::move(part->statements)), deadline_after(kLongestStep));
  if (tried) co_return std::nullopt;
  Error& error = tried.error();
  error.outcome = Outcome::not_applied;
  part->name_line(error);
  error.statement.reset();
  co_return fail(tried);
}

Transaction ScriptLoad::new_step(std::vector<Statement> statements) const {
  return {.statements = std::move(statements), .is_load = true, .mode = options_.mode};
}

}  // namespace quorate
