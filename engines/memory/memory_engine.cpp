#include "engines/memory/memory_engine.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <mutex>

#include "core/data/write_lock_steps.hpp"
#include "engines/common/repetition.hpp"
#include "engines/common/row_count.hpp"
#include "engines/memory/executor.hpp"
#include "engines/memory/memory_cursor.hpp"
#include "engines/memory/memory_file.hpp"
#include "engines/memory/memory_parts.hpp"
#include "engines/memory/memory_reader.hpp"
#include "engines/memory/parser.hpp"

namespace quorate {
namespace {

Deadline deadline_after(std::chrono::microseconds time) {
  return time == std::chrono::microseconds::max() ? Deadline::max()
                                                  : std::chrono::steady_clock::now() + time;
}

// Checks the number of rows that one run of a statement returned or changed.
Result<void> check_rows(const Statement& statement, const ParsedStatement& parsed,
                        const StatementResult& result) {
  const bool reads = std::holds_alternative<Select>(parsed.statement);
  return check_row_count(
      statement, conflicts_without_rows(parsed),
      reads ? static_cast<std::int64_t>(result.rows.size()) : result.rows_affected);
}

// Calls run_with(parameters) for each row, and merges the results into one.
template <typename RunWith>
Result<StatementResult> run_rows(const ParsedStatement& parsed, const ParameterRows& rows,
                                 RunWith run_with) {
  if (std::holds_alternative<CreateTable>(parsed.statement) ||
      std::holds_alternative<DropTable>(parsed.statement))
    return takes_no_rows();
  const auto places = match_rows(parsed.placeholders, rows);
  if (!places) return fail(places);
  StatementResult all;
  Row values(rows.width());
  std::vector<const Value*> parameters;
  for (const std::size_t place : *places) parameters.push_back(&values[place]);
  ParameterRowsReader reader(rows);
  for (std::size_t i = 0; reader.next(); ++i) {
    std::ranges::transform(reader.row(), values.begin(), to_value);
    Result<StatementResult> done = run_with(parameters);
    if (!done) {
      done.error().params_index = i;
      return done;
    }
    all.rows_affected += done->rows_affected;
    all.last_insert_id = done->last_insert_id;
    all.columns = std::move(done->columns);
    std::ranges::move(done->rows, std::back_inserter(all.rows));
  }
  return all;
}

}  // namespace

Result<void> MemoryEngine::check_fault(std::string_view operation) const {
  if (!disk_->fault) return {};
  if (std::optional<Error> error = disk_->fault(operation)) return fail(std::move(*error));
  return {};
}

Result<void> MemoryEngine::execute(const std::string& sql) {
  if (open_ || held_)
    return fail(ErrorCode::internal, "A batch is prepared; nothing else can be executed.");
  drop_draft();
  MemoryContent content = *disk_->current();
  Transaction transaction;
  transaction.statements.push_back({.sql = sql, .parameters = {}, .allow_no_rows = true});
  const Result<TransactionResult> result = run(content, transaction, {});
  if (!result) return fail(result);
  disk_->commit(std::make_shared<const MemoryContent>(std::move(content)));
  return {};
}

Result<std::optional<ClusterMeta>> MemoryEngine::read_meta() {
  return disk_->current()->meta;
}

Result<void> MemoryEngine::write_meta(const ClusterMeta& meta) {
  if (auto fault = check_fault("write_meta"); !fault) return fault;
  MemoryContent content = *disk_->current();
  content.meta = meta;
  content.torn.reset();
  drop_draft();
  disk_->commit(std::make_shared<const MemoryContent>(std::move(content)));
  disk_->flush();
  return {};
}

Result<bool> MemoryEngine::is_empty() {
  return disk_->current()->tables.empty();
}

// Runs one transaction. On failure, the content is left half-changed.
Result<TransactionResult> MemoryEngine::run(MemoryContent& content, const Transaction& transaction,
                                            const PrepareLimits& limits) {
  if (is_continuation(transaction)) return fail(transaction_not_open());
  std::int64_t last_insert_id = 0;
  return run_part(content, transaction, 0, transaction.statements.size(), limits, last_insert_id);
}

Result<TransactionResult> MemoryEngine::run_part(MemoryContent& content,
                                                 const Transaction& transaction, std::size_t begin,
                                                 std::size_t end, const PrepareLimits& limits,
                                                 std::int64_t& last_insert_id) {
  ResultBudget budget(limits.max_rows, limits.bytes_for(transaction));
  Execution execution;
  execution.last_insert_id = last_insert_id;
  const std::int64_t clock_us = content.meta ? content.meta->clock_us : 0;
  execution.deadline = deadline_after(limits.statement_time);
  TransactionResult result;
  result.statements.resize(first_number(transaction) + begin);
  // The content and the last row id before statements that are undone together.
  std::optional<std::pair<MemoryContent, std::int64_t>> before;
  for (std::size_t i = begin; i < end; ++i) {
    const Statement& statement = transaction.statements[i];
    const auto failed = [number = first_number(transaction) + i](Error error) {
      error.statement = number;
      return fail(std::move(error));
    };
    const auto parsed = statements_.get(statement.sql);
    if (!parsed) {
      const Result<StatementResult> same = check_repetition(statement, fail(parsed));
      if (!same) return failed(same.error());
      if (before)
        std::tie(content, execution.last_insert_id) = *std::exchange(before, std::nullopt);
      result.statements.emplace_back();
      continue;
    }
    if (limits.definitions && (*parsed)->is_definition()) return failed(*limits.definitions);
    if (auto permitted = check_rights(transaction.rights, reach_of(**parsed)); !permitted)
      return failed(permitted.error());
    const auto run_with =
        [&](const std::vector<const Value*>& parameters) -> Result<StatementResult> {
      execution.scope.parameters = &parameters;
      Result<StatementResult> done = run_statement(content, **parsed, execution, touched_, budget);
      if (!done) return done;
      if (auto counted = check_rows(statement, **parsed, *done); !counted) return fail(counted);
      return done;
    };
    const std::optional<Repetition>& repetition = statement.repetition;
    std::mt19937_64 repeated(repetition ? repetition->seed : 0);
    execution.scope.random = repetition ? &repeated : &random_;
    execution.scope.clock_us = repetition ? repetition->clock_ms * 1'000 : clock_us;
    if (repetition && repetition->has_failed && !before)
      before.emplace(content, execution.last_insert_id);
    Result<StatementResult> done = StatementResult{};
    if (!statement.rows.empty()) {
      done = run_rows(**parsed, statement.rows, run_with);
    } else {
      const auto parameters = match_parameters((*parsed)->placeholders, statement.parameters);
      if (!parameters) return failed(parameters.error());
      done = run_with(*parameters);
    }
    if (before && !(repetition && repetition->is_undone_with_next()))
      std::tie(content, execution.last_insert_id) = *std::exchange(before, std::nullopt);
    done = check_repetition(statement, std::move(done));
    if (!done) return failed(done.error());
    if (auto added = budget.add(done->columns); !added) return failed(added.error());
    result.statements.push_back(std::move(*done));
  }
  if (auto kept = check_kept(transaction, result, limits); !kept) return fail(kept);
  result.memory = budget.take_memory();
  last_insert_id = execution.last_insert_id;
  return result;
}

Result<void> MemoryEngine::open_batch() {
  if (has_open_turn()) discard_batch();
  turn_insert_id_.reset();
  if (open_ || (shelf_ && shelf_->after.has_changes))
    return fail(ErrorCode::internal, "prepare() needs that no batch is open.");
  if (auto fault = check_fault("prepare"); !fault) return fault;
  before_open_ = shelf_            ? shelf_->after.content
                 : sealed_.empty() ? *disk_->current()
                                   : sealed_.back();
  if (!before_open_.meta) return fail(ErrorCode::internal, "The engine has no meta.");
  open_.emplace(before_open_);
  touched_.clear();
  return {};
}

Result<BatchOutcome> MemoryEngine::prepare(const Batch& batch, const PrepareLimits& limits) {
  if (shelf_) return fail(ErrorCode::internal, "prepare() needs an empty shelf.");
  if (auto opened = open_batch(); !opened) return fail(opened);
  return run_in_open_batch(batch, limits);
}

Result<BatchOutcome> MemoryEngine::prepare_step(const Transaction& step,
                                                const PrepareLimits& limits) {
  const bool goes_on = is_continuation(step);
  if (goes_on && !has_open_turn()) return fail(ErrorCode::internal, "No transaction is open.");
  if (auto opened = goes_on ? Result<void>() : open_batch(); !opened) return fail(opened);
  std::int64_t insert_id = std::exchange(turn_insert_id_, std::nullopt).value_or(0);
  const std::size_t fresh = first_new(step);
  const auto stop = limits.stop ? limits.stop(0, std::chrono::microseconds(0)) : std::nullopt;
  Result<TransactionResult> done = TransactionResult();
  if (stop) done = fail(*stop);
  if (done && !goes_on) done = run_part(open_->content, step, 0, fresh, limits, insert_id);
  const bool stays_open = done && is_only_tried(step);
  MemoryContent attempt = open_->content;
  if (done) done = run_part(attempt, step, fresh, step.statements.size(), limits, insert_id);
  if (done) open_->content = std::move(attempt);
  if (stays_open) turn_insert_id_ = insert_id;
  if (!done && !stays_open) discard_batch();
  if (auto fits = check_growth(limits); !fits) return fail(fits);
  BatchOutcome outcome;
  outcome.transactions.push_back(std::move(done));
  return outcome;
}

Result<std::optional<BatchOutcome>> MemoryEngine::extend(const Batch& more,
                                                         const PrepareLimits& limits) {
  if (!open_) return fail(ErrorCode::internal, "extend() needs an open batch.");
  if (auto fault = check_fault("prepare"); !fault) {
    discard_batch();
    return fail(fault);
  }
  return run_in_open_batch(more, limits);
}

Result<void> MemoryEngine::check_growth(const PrepareLimits& limits) {
  if (!policy_.may_have_size_limit || !open_) return {};
  const std::uint64_t size = content_bytes(open_->content);
  const std::uint64_t growth = size - std::min(size, size_bytes());
  if (growth <= limits.growth_bytes || size <= content_bytes(before_open_)) return {};
  discard_batch();
  return fail(ErrorCode::disk_full, "The database has no room left.");
}

Result<BatchOutcome> MemoryEngine::run_in_open_batch(const Batch& batch,
                                                     const PrepareLimits& limits) {
  BatchOutcome outcome;
  for (const Transaction& transaction : batch) {
    const std::size_t place = outcome.transactions.size();
    if (auto error =
            limits.stop ? limits.stop(place, std::chrono::microseconds(0)) : std::nullopt) {
      outcome.transactions.push_back(fail(std::move(*error)));
      continue;
    }
    MemoryContent attempt = open_->content;
    outcome.transactions.push_back(run(attempt, transaction, limits));
    if (outcome.transactions.back() && !is_only_tried(transaction))
      open_->content = std::move(attempt);
  }
  if (auto fits = check_growth(limits); !fits) return fail(fits);
  return outcome;
}

void MemoryEngine::move_to_shelf() {
  if (!shelf_) shelf_ = std::make_unique<Shelf>(before_open_);
  shelf_->after.content = std::move(open_->content);
  open_.reset();
  for (auto& [table, rows] : touched_) shelf_->touched[table].merge(rows);
  ++shelf_->transactions;
}

Result<bool> MemoryEngine::release_early() {
  if (!open_ || has_open_turn()) return fail(ErrorCode::internal, "No step has committed.");
  move_to_shelf();
  return true;
}

Result<ChangesPart> MemoryEngine::changes(std::size_t max_bytes) {
  const bool seals_open = open_ && !has_open_turn();
  if (!seals_open && !shelf_) return fail(ErrorCode::internal, "changes() needs an open batch.");
  if (auto fault = check_fault("changes"); !fault) {
    discard_batch();
    return fail(fault);
  }
  if (seals_open) move_to_shelf();
  ChangedContent& after = shelf_->after;
  ChangesPart part = write_changes(shelf_->before, after.content, shelf_->touched, max_bytes);
  after.note(part.bytes);
  if (!part.is_last) return part;
  if (after.has_changes) {
    sealed_.push_back(after.finish());
    if (open_) open_->content.meta = before_open_.meta = sealed_.back().meta;
  }
  shelf_.reset();
  return part;
}

void MemoryEngine::discard_batch() noexcept {
  if (shelf_ && shelf_->after.has_changes) {
    shelf_.reset();
    sealed_.clear();
  }
  open_.reset();
}

void MemoryEngine::drop_draft() noexcept {
  open_.reset();
  shelf_.reset();
  sealed_.clear();
}

Result<void> MemoryEngine::apply(std::string_view changes) {
  // Only the position tells which parts need them.
  if (disk_->current()->torn) {
    missing_changes_.emplace_back(changes);
    return {};
  }
  if (!held_) {
    if (auto fault = check_fault("prepare"); !fault) return fault;
    if (!disk_->current()->meta) return fail(ErrorCode::internal, "The engine has no meta.");
    held_.emplace(*disk_->current());
  }
  auto applied = check_made_for(held_->content, changes);
  if (applied)
    applied = apply_changes(*disk_->current(), held_->content, changes, disk_->corrupt_next_batch);
  applied ? held_->note(changes) : release();
  return applied;
}

Result<void> MemoryEngine::commit_at(Position position, const MetaChange& change) {
  if (const MemoryDisk::Version torn = disk_->current(); torn->torn) {
    const std::vector<std::string> changes = std::exchange(missing_changes_, {});
    if (auto fault = check_fault("commit"); !fault) return fault;
    auto mended = mend(*torn, position, changes, change, disk_->most_clock_step_us);
    if (!mended) return fail(mended);
    disk_->commit(std::make_shared<const MemoryContent>(std::move(*mended)));
    return {};
  }
  const bool has_changes = held_ && held_->has_changes;
  MemoryContent content = held_ ? held_->finish() : *disk_->current();
  release();
  if (!content.meta) return fail(ErrorCode::internal, "The engine has no meta.");
  if (auto fault = check_fault("commit"); !fault) return fault;
  if (has_changes) {
    const bool is_own = !sealed_.empty() && sealed_.front().meta->digest == content.meta->digest;
    is_own ? sealed_.pop_front() : drop_draft();
  }
  content.meta->applied = position;
  if (auto changed = change_state(content, change, disk_->most_clock_step_us); !changed)
    return changed;
  disk_->commit(std::make_shared<const MemoryContent>(std::move(content)));
  return {};
}

void MemoryEngine::release() noexcept {
  held_.reset();
  missing_changes_.clear();
}

EntryRange MemoryEngine::missing_entries() const {
  return missing_in(*disk_->current());
}

Result<std::optional<std::string>> MemoryEngine::find_outcome(const std::string& key) {
  const MemoryDisk::Version version = disk_->current();
  const MemoryOutcome* outcome = version->outcomes.find(key);
  if (outcome == nullptr || outcome->expires_us <= version->meta->elapsed_us) return std::nullopt;
  return outcome->bytes;
}

Position MemoryEngine::get_version() const {
  const MemoryDisk::Version version = disk_->current();
  return version->meta ? version->meta->applied : Position{};
}

Digest MemoryEngine::get_digest() const {
  const MemoryDisk::Version version = disk_->current();
  return version->meta ? version->meta->digest : Digest{};
}

Result<std::uint64_t> MemoryEngine::flush() {
  if (auto fault = check_fault("flush"); !fault) return fail(fault);
  disk_->flush();
  return get_version().index;
}

Result<void> MemoryEngine::save(const MemoryContent& content, const std::filesystem::path& target) {
  return save_content(content, target);
}
Result<MemoryContent> MemoryEngine::load(const std::filesystem::path& source) {
  return load_content(source);
}

Result<Position> MemoryEngine::snapshot(const std::filesystem::path& target) {
  if (auto fault = check_fault("snapshot"); !fault) return fail(fault);
  const MemoryDisk::Version version = disk_->current();
  if (auto saved = save(*version, target); !saved) return fail(saved);
  return version->meta ? version->meta->applied : Position{};
}

Result<Position> MemoryEngine::backup(const std::filesystem::path& target) {
  MemoryContent content = *disk_->current();
  const Position position = content.meta ? content.meta->applied : Position{};
  content.meta.reset();
  content.outcomes = {};
  if (auto saved = save(content, target); !saved) return fail(saved);
  return position;
}

Result<void> MemoryEngine::accept(const std::filesystem::path& file) {
  if (auto fault = check_fault("snapshot"); !fault) return fault;
  const Result<MemoryContent> content = load(file);
  if (!content) return fail(content);
  return {};
}

Result<void> MemoryEngine::make_snapshot_of(const std::filesystem::path& file,
                                            const ClusterMeta& meta,
                                            const std::vector<KeyedOutcome>& outcomes) {
  if (auto fault = check_fault("snapshot"); !fault) return fault;
  Result<MemoryContent> content = load(file);
  if (!content) return fail(content);
  content->meta = meta;
  content->outcomes = {};
  keep(*content, outcomes);
  return save(*content, file);
}

Result<void> MemoryEngine::restore(const std::filesystem::path& source) {
  if (open_ || held_)
    return fail(ErrorCode::internal, "A batch is prepared; the content cannot be replaced.");
  if (auto fault = check_fault("restore"); !fault) return fault;
  Result<MemoryContent> content = load(source);
  if (!content) return fail(content);
  if (!content->meta) return fail(ErrorCode::corrupt, source.string() + " belongs to no cluster.");
  if (const MemoryDisk::Version own = disk_->current(); own->meta) {
    content->meta->node_id = own->meta->node_id;
    content->meta->role = own->meta->role;
  }
  drop_draft();
  disk_->replace(std::make_shared<const MemoryContent>(std::move(*content)));
  return {};
}

Result<std::unique_ptr<Reader>> MemoryEngine::open_reader() {
  return std::make_unique<MemoryReader>(disk_);
}

Result<std::unique_ptr<ContentReader>> MemoryEngine::open_content_reader() {
  return std::make_unique<MemoryReader>(disk_);
}

Result<std::unique_ptr<Cursor>> MemoryEngine::open_cursor(Query query) {
  const auto parsed = parse_statement(query.sql);
  if (!parsed) return fail(parsed);
  query.deadline = Deadline::max();
  auto selection = select_as_reader(*disk_->current(), *parsed, query);
  if (!selection) return fail(selection);
  return std::make_unique<MemoryCursor>(std::move(*selection), query.max_rows, query.max_bytes);
}

namespace {

struct MemoryDisks {
  std::mutex mutex;
  std::map<std::string, std::shared_ptr<MemoryDisk>> by_uri;
};

MemoryDisks& memory_disks() {
  static MemoryDisks disks;
  return disks;
}

}  // namespace

Result<std::unique_ptr<ReplicatedEngine>> open_memory_engine(const EngineOptions& options) {
  const std::lock_guard lock(memory_disks().mutex);
  std::shared_ptr<MemoryDisk>& disk = memory_disks().by_uri[options.uri];
  if (!disk) disk = std::make_shared<MemoryDisk>();
  return std::make_unique<MemoryEngine>(disk, options.policy);
}

}  // namespace quorate
