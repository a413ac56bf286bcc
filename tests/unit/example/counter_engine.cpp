#include "tests/unit/example/counter_engine.hpp"

#include "base/files/disk.hpp"
#include "base/util/ascii.hpp"
#include "engines/common/query_parts.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/common/row_count.hpp"
#include "engines/common/statement_reach.hpp"

namespace quorate::example {
namespace {

constexpr const char* kTable = "counters";

// Returns the name of the counter that the statement increments.
Result<std::string> counter_of(const Statement& statement, const SharedValue<Rights>& rights) {
  if (statement.sql != "INCREMENT ?")
    return fail(ErrorCode::sql_error, "The only statement that writes is `INCREMENT ?`.");
  if (!statement.rows.empty() || statement.repetition)
    return fail(ErrorCode::not_supported, "This engine cannot repeat a statement.");
  if (auto permitted = check_rights(rights, {.reads = {kTable}, .writes = {kTable}}); !permitted)
    return fail(permitted);
  const std::vector<Value>& values = statement.parameters.positional;
  const auto* name = values.size() == 1 ? std::get_if<std::string>(values.data()) : nullptr;
  if (name == nullptr)
    return fail(ErrorCode::parameter_mismatch, "INCREMENT requires one text parameter.");
  if (auto counted = check_row_count(statement, false, 1); !counted) return fail(counted);
  return *name;
}

Result<QueryResult> select_counters(const CounterData& data, const Query& query) {
  if (query.sql != "SELECT * FROM counters")
    return fail(ErrorCode::sql_error, "The only query is `SELECT * FROM counters`.");
  if (query.as_of) return fail(ErrorCode::not_supported, "This engine keeps no history of rows.");
  if (query.parameters != Parameters{})
    return fail(ErrorCode::parameter_mismatch, "The query has no parameters.");
  if (auto permitted = check_rights(query.rights, {.reads = {kTable}}); !permitted)
    return fail(permitted);
  QueryResult result{
      .columns = {"name", "count"}, .types = {"TEXT", "INTEGER"}, .index = data.position().index};
  ResultBudget budget(query.max_rows, query.max_bytes);
  Result<void> fits;
  data.counters.for_each([&](const std::string& name, std::int64_t count) {
    result.truncated = budget.rows_exhausted();
    if (!result.truncated) fits = budget.add(result.rows.emplace_back(Row{name, count}));
    return fits && !result.truncated;
  });
  if (!fits) return fail(fits);
  result.memory = budget.take_memory();
  return result;
}

}  // namespace

Result<BatchOutcome> CounterEngine::prepare(const Batch& batch, const PrepareLimits& limits) {
  BatchOutcome outcome;
  for (const Transaction& transaction : batch) {
    const auto stop = limits.stop ? limits.stop(outcome.transactions.size(), {}) : std::nullopt;
    outcome.transactions.push_back(stop ? fail(*stop) : run(transaction, limits));
  }
  return outcome;
}

// Only a transaction that succeeds changes the open batch.
Result<TransactionResult> CounterEngine::run(const Transaction& transaction,
                                             const PrepareLimits& limits) {
  Counts changed;
  TransactionResult result;
  ResultBudget budget(limits.max_rows, limits.bytes_for(transaction));
  for (const Statement& statement : transaction.statements) {
    const auto failed = [&result](Error error) {
      error.statement = result.statements.size();
      return fail(std::move(error));
    };
    const Result<std::string> name = counter_of(statement, transaction.rights);
    if (!name) return failed(name.error());
    const Row row{++changed.try_emplace(*name, count_in_draft(*name)).first->second};
    if (auto fits = budget.add(row); !fits) return failed(fits.error());
    result.statements.push_back({.rows_affected = 1, .columns = {"count"}, .rows = {row}});
  }
  if (auto kept = check_kept(transaction, result, limits); !kept) return fail(kept);
  result.memory = budget.take_memory();
  for (const auto& [name, count] : changed) open_[name] = count;
  return result;
}

std::int64_t CounterEngine::count_in_draft(const std::string& name) const {
  for (const Counts* counts : {&open_, &sealed_}) {
    if (const auto found = counts->find(name); found != counts->end()) return found->second;
  }
  const std::int64_t* count = data_.counters.find(name);
  return count == nullptr ? 0 : *count;
}

Result<ChangesPart> CounterEngine::take_changes(std::size_t max_bytes) {
  ChangesPart part;
  while (!open_.empty() && (part.bytes.empty() || part.bytes.size() < max_bytes)) {
    const auto first = open_.extract(open_.begin());
    put_pair(part.bytes, first.key(), first.mapped());
    sealed_[first.key()] = first.mapped();
  }
  part.is_last = open_.empty();
  return part;
}

void CounterEngine::discard(DraftPart part) noexcept {
  open_.clear();
  if (part == DraftPart::all_batches) sealed_.clear();
}

Result<void> CounterEngine::write_changes(std::string_view changes) {
  while (!changes.empty()) {
    std::string_view name;
    std::int64_t count = 0;
    if (!take_pair(changes, name, count))
      return fail(ErrorCode::corrupt, "The changes are malformed.");
    held_[std::string(name)] = count;
  }
  return {};
}

Result<void> CounterEngine::store(const ClusterMeta& meta,
                                  const std::vector<KeyedOutcome>& outcomes) {
  CounterData next = data_;
  next.meta = meta;
  for (const auto& [name, count] : std::exchange(held_, {})) {
    next.counters.set(name, count);
    // Unless a later batch has changed it again, the draft no longer needs its own count.
    const auto sealed = sealed_.find(name);
    if (sealed != sealed_.end() && sealed->second == count) sealed_.erase(sealed);
  }
  data_.outcomes.for_each([&](const std::string& key, const CounterOutcome& outcome) {
    if (outcome.expires_us <= meta.elapsed_us) next.outcomes.erase(key);
    return true;
  });
  for (const KeyedOutcome& outcome : outcomes) {
    next.outcomes.set(outcome.key,
                      {.expires_us = meta.elapsed_us + outcome.keep_us, .bytes = outcome.bytes});
  }
  publish(std::move(next));
  return {};
}

Result<std::optional<std::string>> CounterEngine::find_outcome(const std::string& key) {
  const CounterOutcome* outcome = data_.outcomes.find(key);
  if (outcome == nullptr || outcome->expires_us <= data_.meta->elapsed_us) return std::nullopt;
  return outcome->bytes;
}

Result<std::uint64_t> CounterEngine::flush() {
  if (auto saved = save_data(data_, file_); !saved) return fail(saved);
  return data_.position().index;
}

Result<Position> CounterEngine::snapshot(const std::filesystem::path& target) {
  const CounterData data = committed();
  if (auto saved = save_data(data, target); !saved) return fail(saved);
  return data.position();
}

Result<void> CounterEngine::load_snapshot(const std::filesystem::path& source) {
  Result<CounterData> data = load_data(source);
  if (!data) return fail(data);
  if (!data->meta) return fail(ErrorCode::corrupt, source.string() + " belongs to no cluster.");
  if (data_.meta) {
    data->meta->node_id = data_.meta->node_id;
    data->meta->role = data_.meta->role;
  }
  if (auto saved = save_data(*data, file_); !saved) return saved;
  publish(std::move(*data));
  return {};
}

Result<std::unique_ptr<Reader>> CounterEngine::open_reader() {
  return std::make_unique<CounterReader>(*this);
}

Result<DigestAt> CounterEngine::digest_content() {
  const CounterData data = committed();
  std::string bytes;
  data.counters.for_each([&](const std::string& name, std::int64_t count) {
    put_pair(bytes, name, count);
    return true;
  });
  DigestAt found{.position = data.position()};
  found.content.tables[kTable] = {.digest = digest_of(bytes), .rows = data.counters.size()};
  return found;
}

CounterData CounterEngine::committed() const {
  const std::lock_guard lock(mutex_);
  return data_;
}

void CounterEngine::publish(CounterData data) {
  const std::lock_guard lock(mutex_);
  data_ = std::move(data);
}

Result<QueryResult> CounterReader::query(const Query& query) {
  const CounterData data = engine_.committed();
  const auto select = [&data](const Query& each) { return select_counters(data, each); };
  return query.others.empty() ? select(query) : query_parts(query, select);
}

Result<SchemaDescription> CounterReader::describe_tables(const std::string& table, Deadline) {
  const CounterData data = engine_.committed();
  SchemaDescription schema{.index = data.position().index};
  if (data.counters.empty() || (!table.empty() && to_lower(table) != kTable)) return schema;
  schema.tables.push_back({.name = kTable,
                           .columns = {{.name = "name", .type = "TEXT", .key_position = 1},
                                       {.name = "count", .type = "INTEGER"}}});
  return schema;
}

Result<std::unique_ptr<ReplicatedEngine>> open_counter_engine(const EngineOptions& options) {
  Result<CounterData> data =
      system_disk().size_of(options.uri) ? load_data(options.uri) : CounterData{};
  if (!data) return fail(data);
  return std::make_unique<CounterEngine>(options.uri, std::move(*data));
}

}  // namespace quorate::example
