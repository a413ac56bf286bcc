#include "engines/sqlite/read/sqlite_reader.hpp"

#include <sqlite3.h>
#include <sys/stat.h>

#include <algorithm>
#include <chrono>
#include <limits>
#include <map>
#include <utility>

#include "base/util/error_reason.hpp"
#include "core/runtime/task_end.hpp"
#include "engines/common/query_parts.hpp"
#include "engines/common/result_budget.hpp"
#include "engines/sqlite/base/footprint.hpp"
#include "engines/sqlite/base/raw_statement.hpp"
#include "engines/sqlite/base/sqlite_error.hpp"
#include "engines/sqlite/functions/repeatable.hpp"
#include "engines/sqlite/pages/checks/checked_vfs.hpp"
#include "engines/sqlite/read/history_reader.hpp"
#include "engines/sqlite/read/idle_pasts.hpp"
#include "engines/sqlite/read/page_reader.hpp"
#include "engines/sqlite/schema/schema.hpp"
#include "engines/sqlite/schema/table_descriptions.hpp"
#include "engines/sqlite/volumes/volume_reader.hpp"

namespace quorate {
namespace {

// Memory limit for try_fast_query(), which also bounds the size of the values that it reads.
constexpr std::size_t kAtOnceBytes = 1024UL * 1024;
constexpr std::size_t kMaxDescriptions = 100;
// Larger tables are not cached in Session::descriptions.
constexpr std::size_t kMaxColumns = 100;

// Many readers may wait for the next query of their moment, each with its page cache.
void limit_cache_of_moment(sqlite3* connection) {
  constexpr int kMostBytes = 512 * 1024;
  int used = 0;
  int highest = 0;
  sqlite3_db_status(connection, SQLITE_DBSTATUS_CACHE_USED, &used, &highest, 0);
  if (used > kMostBytes) sqlite3_db_release_memory(connection);
}

// While this exists, values can be read that are longer than clients may write. A restored file may
// contain some.
class AnyLength {
 public:
  explicit AnyLength(sqlite3* database)
      : database_(database),
        former_(sqlite3_limit(database, SQLITE_LIMIT_LENGTH, std::numeric_limits<int>::max())) {}
  ~AnyLength() { sqlite3_limit(database_, SQLITE_LIMIT_LENGTH, former_); }
  AnyLength(const AnyLength&) = delete;
  AnyLength& operator=(const AnyLength&) = delete;

 private:
  sqlite3* database_;
  int former_;
};

}  // namespace

struct SqliteReader::Session {
  // A read transaction for a scope. If the reader is pinned, one is already open. This costs less
  // than BEGIN and COMMIT: SQLite keeps a statement's snapshot until the statement is reset.
  class ReadTransaction {
   public:
    explicit ReadTransaction(Session& session) : version_(session.version) {
      version_.step();
      schema_version_ = sqlite3_column_int(version_.handle(), 0);
    }
    ~ReadTransaction() { version_.reset(); }
    ReadTransaction(const ReadTransaction&) = delete;
    ReadTransaction& operator=(const ReadTransaction&) = delete;

    // Changes with every schema change. Reading it never makes SQLite reload the schema.
    int schema_version() const { return schema_version_; }

   private:
    RawStatement& version_;
    int schema_version_;
  };

  Session(const DatabaseFile& file, Connection::Access access)
      : connection(file.path, access, file.vfs->name()),
        version(connection.handle(), "PRAGMA schema_version"),
        has_own_table(file.policy.has_own_table) {
    file.check_inode();
    limit_cache(connection.database(), footprint_of(file.policy).reader_cache_kib);
    connection.report_to(*file.activity);
    install_repeatable_functions(connection.handle());
  }

  // Returns the position that the open read transaction sees. In a plain database, it has no term.
  Position position() {
    unsigned int changes = 0;
    sqlite3_file_control(connection.handle(), "main", SQLITE_FCNTL_DATA_VERSION, &changes);
    if (!known_position || known_changes != changes) {
      known_position = read_position();
      known_changes = changes;
    }
    return *known_position;
  }

  // Reading a table also makes the connection notice a new schema.
  Position read_stamp() {
    if (!meta) meta.emplace(connection.handle(), "SELECT 1 FROM main.sqlite_master LIMIT 1");
    meta->run();
    return {.index = pages::CheckedVfs::stamped_index(connection.handle())};
  }

  Position read_position() {
    if (!has_own_table) return read_stamp();
    if (!meta) {
      if (!connection.database().tableExists("_cluster_meta")) return {};
      meta.emplace(connection.handle(),
                   "SELECT applied_index, applied_term FROM _cluster_meta WHERE id = 1");
    }
    Position position;
    if (meta->step()) {
      position.index = static_cast<std::uint64_t>(sqlite3_column_int64(meta->handle(), 0));
      position.term = static_cast<std::uint64_t>(sqlite3_column_int64(meta->handle(), 1));
    }
    meta->reset();
    return position;
  }

  void remember(const std::string& name, const TableDescription& table) {
    const auto is_long = [](const ColumnDescription& column) {
      return column.name.size() + column.type.size() + column.default_sql.value_or("").size() >
             1'000;
    };
    if (table.columns.size() > kMaxColumns || std::ranges::any_of(table.columns, is_long)) return;
    if (descriptions.size() >= kMaxDescriptions) descriptions.clear();
    descriptions.insert_or_assign(name, table);
  }

  // Must be called after something else has been read in the transaction, because the connection
  // then knows the schema that the transaction sees.
  void note_schema(const ReadTransaction& transaction) {
    const int now = transaction.schema_version();
    if (std::exchange(known_version, now) != now) descriptions.clear();
  }

  Connection connection;
  RawStatement version;
  const bool has_own_table;
  std::optional<RawStatement> meta;
  // How often the connection had found the database changed by another one when it last read the
  // position, and the position.
  unsigned int known_changes = 0;
  std::optional<Position> known_position;
  StatementCache statements;
  // Version of the schema that the statements were compiled for.
  std::optional<int> compiled_version = {};
  // Version of the schema that the connection knows.
  std::optional<int> known_version;
  // Some table descriptions of that version, keyed by the requested name.
  std::map<std::string, TableDescription> descriptions = {};
  std::optional<volume::VolumeReader> volume_reader = {};
};

void DatabaseFile::note_inode() {
  struct stat status = {};
  inode = ::stat(path.c_str(), &status) == 0 ? status.st_ino : 0;
}

void DatabaseFile::check_inode() const {
  struct stat status = {};
  if (::stat(path.c_str(), &status) != 0 || status.st_ino != inode)
    throw SQLite::Exception("The database file has been moved, replaced or deleted", SQLITE_IOERR);
}

RequestLimits DatabaseFile::limits_of(const Query& query) const {
  const auto reason_to_stop = [this]() -> std::optional<Error> {
    if (must_task_end()) {
      return Error{.code = ErrorCode::overloaded,
                   .message = "Too many long queries are running. Retry after 1 s."};
    }
    if (!closing) return std::nullopt;
    return Error{.code = ErrorCode::shutting_down,
                 .message = "The node stopped while the statement ran."};
  };
  Deadline deadline = query.deadline;
  if (const auto time = statement_time(query.rights); time != std::chrono::microseconds::max())
    deadline = std::min(deadline, std::chrono::steady_clock::now() + time);
  // A quarter, so that a few large queries cannot keep all others from reading.
  return {.deadline = deadline,
          .memory_bytes = result_memory().limit() / 4,
          .is_abandoned = query.is_abandoned.get(),
          .stop = reason_to_stop};
}

SqliteReader::SqliteReader(std::shared_ptr<const DatabaseFile> file) : file_(std::move(file)) {
  try {
    session();
  } catch (const SQLite::Exception& failure) {
    // Queries report a schema that cannot be read. A mount still needs the pages, to mend it.
    if (failure.getErrorCode() != SQLITE_CORRUPT) throw;
  }
}
SqliteReader::~SqliteReader() {
  unpin();
}

void SqliteReader::close_if_restored() {
  const std::uint64_t generation = file_->generation.load();
  if (pinned_ || std::exchange(generation_, generation) == generation) return;
  session_.reset();
  small_session_.reset();
  history_.reset();
  pages_.reset();
  if (pasts_) pasts_->drop_unwanted();
}

SqliteReader::Session& SqliteReader::session() {
  close_if_restored();
  if (!session_) session_ = std::make_unique<Session>(*file_, Connection::Access::read);
  return *session_;
}

Connection& SqliteReader::connection() {
  return session().connection;
}

Result<QueryResult> SqliteReader::run_in_past(const Query& query, const AsOf& as_of) {
  if (!pasts_) {
    const std::lock_guard lock(file_->pasts_mutex);
    pasts_ = file_->pasts.lock();
    if (!pasts_) file_->pasts = pasts_ = std::make_shared<IdlePasts>();
  }
  return guarded([&] {
    std::unique_ptr<PastReader> past = pasts_->take(as_of);
    if (!past) past = std::make_unique<PastReader>(file_, as_of);
    Result<QueryResult> result = past->query(query);
    if (result) pasts_->give_back(std::move(past));
    return result;
  });
}

Result<QueryResult> SqliteReader::query(const Query& query) {
  if (query.as_of) return run_in_past(query, *query.as_of);
  if (pasts_) pasts_->drop_unwanted();
  return guarded([&] {
    Session& reading = session();
    auto result = query.others.empty() ? run(reading, query) : run_parts(query);
    reading.statements.settle();
    if (small_session_) small_session_->statements.settle();
    if (query.moment != 0) limit_cache_of_moment(reading.connection.handle());
    if (query.moment != 0 && small_session_)
      limit_cache_of_moment(small_session_->connection.handle());
    return result;
  });
}

Result<QueryResult> SqliteReader::run_parts(const Query& query) {
  const auto run_each = [this](const Query& each) { return run(*session_, each); };
  if (pinned_) return query_parts(query, run_each);
  if (auto pinned = pin(); !pinned) return fail(pinned);
  Result<QueryResult> result = query_parts(query, run_each);
  unpin();
  return result;
}

// Runs a query on a connection where LIKE and GLOB can use an index. Returns nullopt if it failed,
// perhaps because something is too large for that connection.
std::optional<Result<QueryResult>> SqliteReader::run_with_index(const Query& query) {
  if (!small_session_) {
    small_session_ = std::make_unique<Session>(*file_, Connection::Access::read_small);
  }
  auto result = guarded([&] { return run(*small_session_, query); });
  const bool is_out_of_time = !result && result.error().code == ErrorCode::statement_timeout;
  if (result || is_out_of_time) return result;
  return std::nullopt;
}

std::optional<Result<QueryResult>> SqliteReader::try_fast_query(const Query& query) {
  if (!session_ || pinned_ || file_->generation != generation_ || query.repetition)
    return std::nullopt;
  CompiledStatement* const statement = session_->statements.find(query.sql);
  if (statement == nullptr || !statement->is_point_read()) return std::nullopt;
  if (!statement->check_rights(query.rights)) return std::nullopt;
  RequestLimits limits = file_->limits_of(query);
  limits.memory_bytes = kAtOnceBytes;
  limits.last_bytes = 0;
  RequestGuard& guard = session_->connection.guard();
  const GuardedRequest request(guard, std::move(limits));
  std::optional<Result<QueryResult>> answer;
  const Result<void> read = guarded([&]() -> Result<void> {
    const Session::ReadTransaction transaction(*session_);
    if (transaction.schema_version() == session_->known_version)
      answer = read_rows(*session_, *statement, query);
    return {};
  });
  if (!read) return fail(read);
  if (guard.refusal()) return std::nullopt;
  return answer;
}

Result<QueryResult> SqliteReader::run(Session& session, const Query& query) {
  if (std::chrono::steady_clock::now() > query.deadline) {
    return fail(ErrorCode::statement_timeout, "The query timed out before it started.");
  }
  RequestGuard& guard = session.connection.guard();
  const GuardedRequest request(guard, file_->limits_of(query));
  const RepeatableRun repeatable(query.repetition);
  Result<QueryResult> result = guarded([&] { return run_guarded(session, query); });
  // SQLite reports a stop by the guard in many ways.
  if (!result && guard.refusal()) return std::unexpected(*guard.refusal());
  return result;
}

Result<QueryResult> SqliteReader::run_guarded(Session& session, const Query& query) {
  const Session::ReadTransaction transaction(session);
  // What a statement reads depends on the views that there are.
  if (std::exchange(session.compiled_version, transaction.schema_version()) !=
      transaction.schema_version()) {
    session.statements.clear();
    // The connection would go on compiling for the schema it knows until it has read something.
    session.position();
  }
  CompiledStatement* const known = session.statements.find(query.sql);
  // Not worthwhile for a statement that never runs again.
  if (known != nullptr) known->learn_speed(session.connection, query.sql);
  const Result<CompiledStatement*> compiled = session.statements.get(session.connection, query.sql);
  if (!compiled) return fail(compiled);
  CompiledStatement& statement = **compiled;
  // Only its columns are wanted, and it does not run.
  if (query.max_rows == 0 && query.max_bytes == 0) {
    if (auto permitted = statement.check_rights(query.rights); !permitted) return fail(permitted);
    return QueryResult{.columns = statement.names().columns, .types = statement.names().types};
  }
  if (!statement.only_reads()) {
    return fail(ErrorCode::forbidden_sql, "A query only reads; send writes as a transaction.");
  }
  if (auto permitted = statement.check_rights(query.rights); !permitted) return fail(permitted);
  // With another plan, the writer could find the rows of a repeated query in another order.
  if (statement.uses_patterns() && &session == session_.get() && !pinned_ && !query.repetition) {
    if (auto result = run_with_index(query)) return std::move(*result);
  }
  auto result = read_rows(session, statement, query);
  if (result) session.note_schema(transaction);
  return result;
}

Result<QueryResult> SqliteReader::read_rows(Session& session, CompiledStatement& statement,
                                            const Query& query) {
  QueryResult result;
  result.index = session.position().index;
  const StatementRun run(statement);
  if (auto bound = statement.bind(query.parameters); !bound) return fail(bound);
  ResultBudget budget(query.max_rows, query.max_bytes);
  for (;;) {
    const Result<bool> has_row = statement.step(session.connection);
    if (!has_row) return fail(has_row);
    if (!*has_row) break;
    result.truncated = budget.rows_exhausted();
    if (result.truncated) break;
    Result<Row> row = statement.row(budget);
    if (!row) return fail(row);
    result.rows.push_back(std::move(*row));
    if (auto added = budget.add(result.rows.back()); !added) return fail(added);
  }
  const ResultNames& names = statement.names();
  result.columns = names.columns;
  result.types = names.types;
  for (const auto* texts : {&names.columns, &names.types}) {
    if (auto added = budget.add(*texts); !added) return fail(added);
  }
  result.written_bytes = budget.written_bytes();
  result.memory = budget.take_memory();
  return result;
}

Result<SchemaDescription> SqliteReader::describe_tables(const std::string& table,
                                                        Deadline deadline) {
  return guarded([&]() -> Result<SchemaDescription> {
    Session& reading = session();
    const Session::ReadTransaction transaction(reading);
    const std::uint64_t index = reading.position().index;
    const GuardedRequest request(reading.connection.guard(), {.deadline = deadline});
    SchemaDescription schema{
        .tables = quorate::describe_tables(reading.connection.database(), table, deadline),
        .index = index};
    reading.note_schema(transaction);
    if (!table.empty() && schema.tables.size() == 1) reading.remember(table, schema.tables.front());
    return schema;
  });
}

std::optional<SchemaDescription> SqliteReader::try_cached_description(const std::string& table) {
  if (!session_ || pinned_ || file_->generation != generation_) return std::nullopt;
  const auto found = session_->descriptions.find(table);
  if (found == session_->descriptions.end()) return std::nullopt;
  const auto schema = guarded([&]() -> Result<std::optional<SchemaDescription>> {
    const Session::ReadTransaction transaction(*session_);
    if (transaction.schema_version() != session_->known_version) return std::nullopt;
    return SchemaDescription{.tables = {found->second}, .index = session_->position().index};
  });
  return schema ? *schema : std::nullopt;
}

Result<HistoryPage> SqliteReader::read_history(const HistoryQuery& query) {
  return guarded([&]() -> Result<HistoryPage> {
    close_if_restored();
    const std::uint64_t index = file_->stored_index;
    if (!history_) {
      // A database without a meta has no state yet.
      const std::filesystem::path state = pages::state_file_of(file_->path);
      if (!std::filesystem::exists(state)) return HistoryPage{.through = index};
      history_ = std::make_unique<HistoryReader>(state);
    }
    return history_->read(query, index);
  });
}

Result<QueryResult> SqliteReader::read_pages(const Query& query) {
  if (query.rights && !query.rights->everywhere(Access::read))
    return fail(ErrorCode::not_permitted, "Pages require the permission to read all tables.");
  const Result<PageQuery> asked = page_query_in(query);
  if (!asked) return fail(asked);
  return guarded([&]() -> Result<QueryResult> {
    close_if_restored();
    if (!pages_) {
      std::shared_ptr<pages::CommittedCopy> copy = file_->committed;
      if (!file_->policy.serves_applications || !copy)
        return fail(ErrorCode::not_supported, "This database cannot be mounted.");
      pages_ = std::make_unique<PageReader>(std::move(copy));
    }
    return pages_->read(*asked);
  });
}

Result<QueryResult> SqliteReader::read_volume(const Query& query) {
  if (query.rights && !query.rights->everywhere(Access::read))
    return fail(ErrorCode::not_permitted, "A volume requires the permission to read all tables.");
  const Result<volume::VolumeRead> asked = volume::volume_read_in(query);
  if (!asked) return fail(asked);
  return guarded([&]() -> Result<QueryResult> {
    Session& reading = session();
    const GuardedRequest request(reading.connection.guard(), file_->limits_of(query));
    const Session::ReadTransaction transaction(reading);
    const std::uint64_t index = reading.position().index;
    const std::shared_ptr<pages::CommittedCopy> copy = file_->committed;
    if (copy && !reading.volume_reader)
      reading.volume_reader.emplace(reading.connection.database(), *copy);
    // The rows from before a restore must not go out with the epoch after it.
    if (!copy || file_->generation != generation_) {
      return fail(ErrorCode::node_unavailable, ErrorReason::database_not_open,
                  "The volume is being replaced. Retry shortly.");
    }
    auto result = guarded([&]() -> Result<QueryResult> {
      return to_rows(reading.volume_reader->read(*asked), index);
    });
    if (const auto& refusal = reading.connection.guard().refusal()) return fail(*refusal);
    return result;
  });
}

Result<Position> SqliteReader::pin() {
  return guarded([&]() -> Result<Position> {
    unpin();
    Session& reading = session();
    reading.connection.database().exec("BEGIN");
    pinned_ = true;
    // Without a meta, nothing has been read yet, and only a read determines what the transaction
    // sees.
    reading.connection.database().tableExists("_cluster_meta");
    Position position = reading.position();
    if (!file_->policy.has_own_table) position.term = file_->terms.term_of(position.index);
    return position;
  });
}

void SqliteReader::unpin() {
  if (!pinned_) return;
  pinned_ = false;
  sqlite3_exec(session_->connection.handle(), "COMMIT", nullptr, nullptr, nullptr);
}

Result<ContentDigest> SqliteReader::content_digest() {
  return guarded([&]() -> Result<ContentDigest> {
    Session& reading = session();
    const Session::ReadTransaction transaction(reading);
    const AnyLength any_length(reading.connection.handle());
    return quorate::digest_content(reading.connection.database());
  });
}

}  // namespace quorate
