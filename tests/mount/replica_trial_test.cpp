#include "tests/mount/replica_trial.hpp"

#include <SQLiteCpp/Database.h>
#include <doctest/doctest.h>

#include <array>
#include <cstdlib>
#include <cstring>

namespace quorate::mount {
namespace {

enum class Control : std::uint8_t { none, keep_refused_frames, trust_failed_writers };

struct Tally {
  int commits = 0;
  int refusals = 0;
  int unpublished = 0;
  int stale_writers = 0;
};

// Values repeat, so that a frame often equals the one that it replaces.
std::string random_change(std::mt19937& random) {
  const auto some = [&random](unsigned most) { return std::to_string(1 + random() % most); };
  switch (random() % 7) {
    case 0:
    case 1:
      return "WITH s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < " + some(25) +
             ") INSERT INTO t SELECT 1, zeroblob(" + some(3'000) + ") FROM s;";
    case 2: return "UPDATE t SET n = " + some(2) + ";";
    case 3: return "UPDATE t SET n = " + some(2) + " WHERE rowid = (SELECT min(rowid) FROM t);";
    case 4: return "DELETE FROM t WHERE rowid % " + some(3) + " = 0;";
    case 5:
      return random() % 2 == 0 ? "CREATE INDEX IF NOT EXISTS i ON t (n);"
                               : "DROP INDEX IF EXISTS i;";
    default: return "PRAGMA incremental_vacuum;";
  }
}

std::string random_transaction(std::mt19937& random) {
  constexpr std::array kAlone{"VACUUM", "PRAGMA wal_checkpoint", "PRAGMA wal_checkpoint(TRUNCATE)",
                              "PRAGMA journal_size_limit = 0"};
  if (random() % 4 == 0) return kAlone.at(random() % kAlone.size());
  std::string sql = "SAVEPOINT a;";
  for (unsigned count = 1 + random() % 5; count > 0; --count) {
    sql += random_change(random);
    if (random() % 3 == 0) sql += random() % 2 == 0 ? "SAVEPOINT a;" : "ROLLBACK TO a;";
  }
  return sql + (random() % 8 == 0 ? "ROLLBACK" : "COMMIT");
}

// As if a writer had died while it changed the WAL index. The next reader runs a recovery.
void spoil_wal_index(SQLite::Database& database) {
  sqlite3_file* file = nullptr;
  sqlite3_file_control(database.getHandle(), "main", SQLITE_FCNTL_FILE_POINTER,
                       static_cast<void*>(&file));
  volatile void* index = nullptr;
  file->pMethods->xShmMap(file, 0, 32 * 1024, 0, &index);
  *static_cast<volatile std::uint32_t*>(index) = 0;
}

// Returns the first violation, or an empty text.
std::string run_trial(unsigned seed, Control control, Tally& tally) {
  std::mt19937 random(seed);
  ReplicaTrial trial(random, 512U << seed % 8, static_cast<int>(seed % 3));
  trial.keeps_refused_frames = control == Control::keep_refused_frames;
  std::array connections{SQLite::Database(trial.path().string(), SQLITE_OPEN_READWRITE),
                         SQLite::Database(trial.path().string(), SQLITE_OPEN_READWRITE)};
  connections[0].exec("PRAGMA cache_size = 4; PRAGMA wal_autocheckpoint = 40; SELECT * FROM t");
  for (int step = 0; step < 60 && trial.violation.empty(); ++step) {
    SQLite::Database& database = connections.at(random() % connections.size());
    const std::string sql = random_transaction(random);
    const int code = database.tryExec(sql);
    database.tryExec("ROLLBACK");
    if (code != SQLITE_OK && code != SQLITE_IOERR) return sql + ": " + sqlite3_errstr(code);
    // A mount allows fewer recoveries. With an empty WAL, SQLite may go on to trust an old cache.
    if (random() % 5 == 0 && std::filesystem::file_size(with_suffix(trial.path(), "-wal")) != 0)
      spoil_wal_index(connections[0]);
    // Another writer may come before the helper.
    if (trial.has_unpublished_commit && random() % 2 == 0) continue;
    if (trial.has_unpublished_commit && control != Control::trust_failed_writers)
      trial.apply_cluster();
    if (!trial.is_level()) return "the pages differ after " + sql;
  }
  tally = {.commits = tally.commits + trial.commits,
           .refusals = tally.refusals + trial.refusals,
           .unpublished = tally.unpublished + trial.unpublished,
           .stale_writers = tally.stale_writers + trial.stale_writers};
  return trial.violation;
}

TEST_CASE("the cluster has exactly the pages that SQLite sees") {
  const char* const wanted = std::getenv("QUORATE_MOUNT_SEEDS");
  const unsigned seeds = wanted == nullptr ? 60 : std::stoul(wanted);
  Tally tally;
  for (unsigned seed = 0; seed < seeds; ++seed) {
    CAPTURE(seed);
    REQUIRE(run_trial(seed, Control::none, tally) == "");
  }
  MESSAGE(tally.commits << " commits, " << tally.refusals << " refused, " << tally.unpublished
                        << " unpublished, " << tally.stale_writers << " stale writers");
  CHECK(tally.refusals > 0);
  CHECK(tally.stale_writers > 0);
}

TEST_CASE("the trial notices a rule that is switched off") {
  for (const Control control : {Control::keep_refused_frames, Control::trust_failed_writers}) {
    Tally tally;
    unsigned seed = 0;
    while (seed < 60 && run_trial(seed, control, tally).empty()) ++seed;
    CHECK(seed < 60);
  }
}

}  // namespace
}  // namespace quorate::mount
