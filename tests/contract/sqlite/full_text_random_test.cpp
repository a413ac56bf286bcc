// Runs random commands on full-text tables. These keep their indexes in separate tables and can
// rewrite them at any time, even when a savepoint begins or during a commit.
#include <random>

#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/support.hpp"

namespace quorate::testing {
namespace {

// The seeds include 20 as a regression test: it made replicas differ.
constexpr std::uint64_t kFirstSeed = 18;
constexpr std::uint64_t kSeeds = 5;
constexpr int kBatches = 200;

class RandomCommands {
 public:
  explicit RandomCommands(std::uint64_t seed) : random_(seed) {}

  std::size_t below(std::size_t limit) { return random_() % limit; }

  Batch batch() {
    Batch batch(1 + below(4));
    for (Transaction& transaction : batch) {
      for (std::size_t left = 1 + below(3); left > 0; --left)
        transaction.statements.push_back(any_rows(statement()));
    }
    return batch;
  }

 private:
  std::string number(std::size_t limit) { return std::to_string(below(limit)); }

  std::string words() {
    std::string text = "'";
    for (std::size_t left = below(12); left > 0; --left)
      text += "w" + number(below(4) == 0 ? 5'000 : 9) + " ";
    return text + "'";
  }

  std::string statement() {
    const bool is_fts5 = below(3) == 0;
    const std::string table = is_fts5 ? "f5" : below(2) == 0 ? "f3" : "f4";
    const std::string command = "INSERT INTO " + table + " (" + table + ") VALUES ";
    switch (below(18)) {
      case 0: return "DELETE FROM " + table + " WHERE rowid % 3 = 1";
      case 1: return "DELETE FROM " + table + " WHERE rowid > 30";
      case 2: return "UPDATE " + table + " SET a = " + words() + " WHERE rowid = " + number(40);
      case 3: return "UPDATE OR REPLACE " + table + " SET b = " + words();
      case 4: return command + (is_fts5 ? "('optimize')" : "('automerge=" + number(9) + "')");
      case 5: return command + (below(4) == 0 ? "('rebuild')" : "('integrity-check')");
      case 6:
        if (is_fts5) return "INSERT INTO f5 (f5, rank) VALUES ('merge', " + number(60) + ")";
        return command + "('merge=" + number(300) + "," + std::to_string(2 + below(8)) + "')";
      // Usually fails.
      case 7: return "INSERT INTO k VALUES (" + number(3) + ")";
      case 8: return "INSERT INTO " + table + " (a, b) SELECT a, b FROM f4 LIMIT 20";
      case 9:
        return "INSERT INTO d SELECT a FROM " + table + " WHERE " + table +
               " MATCH 'w1 OR w2' LIMIT 5";
      case 10: return "INSERT OR ROLLBACK INTO " + table + " (rowid) VALUES (" + number(90) + ")";
      case 11: return "INSERT OR FAIL INTO " + table + " (rowid) VALUES (77), (" + number(50) + ")";
      default:
        return "INSERT OR REPLACE INTO " + table + " (rowid, a, b) VALUES (" + number(50) + ", " +
               words() + ", " + words() + ")";
    }
  }

  std::mt19937_64 random_;
};

TEST_CASE("sqlite: random commands to full-text tables") {
  for (std::uint64_t seed = kFirstSeed; seed < kFirstSeed + kSeeds; ++seed) {
    INFO("seed " << seed);
    RandomCommands commands(seed);
    TestEngine engine("sqlite");
    engine.apply(
        {"CREATE VIRTUAL TABLE f3 USING fts3(a, b)",
         "CREATE VIRTUAL TABLE f4 USING fts4(a, b, order=desc, languageid=language)",
         "CREATE VIRTUAL TABLE f5 USING fts5(a, b)", "CREATE TABLE k (id INTEGER PRIMARY KEY)",
         "CREATE TABLE d (t)",
         "CREATE TRIGGER i AFTER INSERT ON d BEGIN INSERT INTO f4 (b) VALUES (new.t); END"});
    for (std::uint64_t index = 100; index < 100 + kBatches; ++index) {
      engine.commit(expect_value(prepare_batch(*engine, commands.batch(), {})), {index, 1});
      if (commands.below(20) != 0) continue;
      engine.check_follower();
      engine.lead_with_follower();
    }
  }
}

}  // namespace
}  // namespace quorate::testing
