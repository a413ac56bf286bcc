// Runs random SQL on one SQLite engine and applies its changes to another, whose history of rows
// must lead to its tables. Without a cluster around them, this reaches hundreds of transactions per
// second. engines.py sends a line of JSON for each batch and reads a line in response.
#include <fmt/format.h>

#include <filesystem>
#include <functional>
#include <iostream>
#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "core/commands/command.hpp"
#include "core/storage/replicated_engine.hpp"
#include "engines/registry.hpp"
#include "server/api/transactions/transaction_json.hpp"
#include "server/json/json_reader.hpp"
#include "tests/contract/prepared_batch.hpp"
#include "tests/contract/sqlite/history_mirror.hpp"
#include "tests/contract/ticking_clock.hpp"

namespace quorate {
namespace {

using nlohmann::json;

// Something that must never happen. `kind` is one of the kinds in cluster.py, `text` has the
// details.
struct Finding {
  std::string kind;
  std::string text;
};

template <typename T>
T take(Result<T> result, const std::string& what) {
  if (!result) throw Finding{"node_down", what + ": " + result.error().message};
  if constexpr (!std::is_void_v<T>) return std::move(*result);
}

// Small, so that some of it expires.
constexpr std::uint64_t kHistoryBytes = 1024UL * 1024;

class TwoEngines {
 public:
  explicit TwoEngines(const std::filesystem::path& directory) {
    for (std::size_t place = 0; place < 2; ++place) {
      files_[place] = directory / fmt::format("n{}.db", place + 1);
      reopen(place);
      ClusterMeta meta;
      meta.cluster_id = "c1";
      meta.node_id = fmt::format("n{}", place + 1);
      meta.role = "master";
      take(engines_[place]->write_meta(meta), "write_meta");
    }
    run({command_transaction(SettingsCommand{{.all_since = 0, .keep_bytes = kHistoryBytes}})},
        {json()}, 1);
  }

  // Runs a batch. `outcomes` has an error for each transaction that was not decoded, and null for
  // each one in `batch`. Returns it with each null replaced by true or an error. `chance`
  // determines what is left to chance in a cluster.
  json run(Batch batch, std::vector<json> outcomes, std::size_t chance) {
    ReplicatedEngine& leader = *engines_[leader_];
    const Position position{++index_, 1};
    PreparedBatch prepared = prepare(leader, batch, outcomes, chance);
    std::vector<std::string> parts;
    for (bool is_last = false; !is_last;) {
      ChangesPart part = take(prepared.changes(chance % 3 == 0 ? 500 : 1'000'000), "changes");
      is_last = part.is_last;
      parts.push_back(std::move(part.bytes));
    }
    const MetaChange change{.clock_us = static_cast<std::int64_t>(index_) * 1000};
    // A leader that has lost its term discards the batch, and may receive the same changes from the
    // next leader.
    const bool is_given_up = chance % 7 == 0;
    if (is_given_up) leader.drop_draft();
    apply(leader, parts, position, change);
    apply(*engines_[1 - leader_], parts, position, change);
    check_history([this] { mirror_.follow(*reader_); });
    return outcomes;
  }

  void verify() {
    const ContentDigest one = digest(0);
    const ContentDigest other = digest(1);
    if (one.schema != other.schema) throw Finding{"difference", "the schemas differ"};
    for (const auto& [name, table] : one.tables) {
      const auto found = other.tables.find(name);
      if (found == other.tables.end() || !(found->second == table))
        throw Finding{"difference", "table " + name};
    }
    if (one != other) throw Finding{"difference", "tables"};
    if (engines_[0]->get_digest() != engines_[1]->get_digest())
      throw Finding{"difference", "the digests of the changes"};
    check_history([this] {
      mirror_.check_present(*reader_);
      std::exchange(earlier_mirror_, mirror_).check_past(*reader_);
    });
  }

  void reopen(std::size_t place) {
    reader_.reset();
    engines_[place].reset();
    engines_[place] = take(open_engine("sqlite", {.uri = files_[place].string()}), "open");
  }
  // Changes only one engine, so that tests can check that a difference is detected.
  void spoil(const std::string& sql) { take(engines_[1]->execute(sql), "execute"); }
  void change_leader() { leader_ = 1 - leader_; }

 private:
  void check_history(const std::function<void()>& check) {
    if (!reader_) reader_ = take(engines_[1]->open_reader(), "open_reader");
    try {
      check();
    } catch (const std::runtime_error& error) {
      throw Finding{"difference", std::string("the history: ") + error.what()};
    }
  }

  // Prepares the batch in one step or two, because more transactions can arrive while the first
  // ones run.
  static PreparedBatch prepare(ReplicatedEngine& leader, const Batch& batch,
                               std::vector<json>& outcomes, std::size_t chance) {
    PrepareLimits limits{.statement_time = std::chrono::seconds(2)};
    std::optional<testing::TickingClock> clock;
    std::size_t left = chance % (1ULL << chance / 32 % 14);
    // Ends one transaction at any point.
    if (chance % 5 == 0) {
      clock.emplace();
      // Without a limit, `stop` would not be called.
      limits.memory_bytes = 1'000'000'000;
      limits.stop = [&left, ended = chance / 16 % batch.size()](std::size_t place, auto) {
        const bool is_over = place == ended && left == 0;
        if (place == ended && left > 0) --left;
        return is_over
                   ? std::optional(Error{.code = ErrorCode::statement_timeout, .message = "over"})
                   : std::nullopt;
      };
    }
    const auto middle = batch.begin() + static_cast<std::ptrdiff_t>(1 + chance % batch.size());
    PreparedBatch prepared =
        take(prepare_batch(leader, {batch.begin(), middle}, limits), "prepare");
    if (middle == batch.end()) {
      note(prepared.outcome(), outcomes);
      return prepared;
    }
    const BatchOutcome first = std::move(prepared.outcome());
    if (take(prepared.extend({middle, batch.end()}, limits), "extend")) {
      note(first, outcomes);
      note(prepared.outcome(), outcomes);
      return prepared;
    }
    PreparedBatch again = take(prepare_batch(leader, batch, limits), "prepare");
    note(again.outcome(), outcomes);
    return again;
  }

  static void note(const BatchOutcome& outcome, std::vector<json>& outcomes) {
    for (const auto& done : outcome.transactions) {
      if (!done && done.error().code == ErrorCode::internal)
        throw Finding{"response", done.error().message};
      *std::ranges::find(outcomes, json()) =
          done ? json(true)
               : json(fmt::format("{}: {}", to_string(done.error().code), done.error().message));
    }
  }

  static void apply(ReplicatedEngine& engine, const std::vector<std::string>& parts,
                    Position position, const MetaChange& change) {
    for (const std::string& part : parts) take(engine.apply(part), "apply");
    take(engine.commit_at(position, change), "commit of what was applied");
  }

  ContentDigest digest(std::size_t place) {
    return take(
        take(engines_[place]->open_content_reader(), "open_content_reader")->content_digest(),
        "content_digest");
  }

  std::filesystem::path files_[2];
  std::unique_ptr<ReplicatedEngine> engines_[2];
  std::unique_ptr<Reader> reader_;
  testing::HistoryMirror mirror_;
  testing::HistoryMirror earlier_mirror_;
  std::size_t leader_ = 0;
  std::uint64_t index_ = 0;
};

// Handles one request: {"batch": [BODY OF POST /v1/transactions, ...]}, {"reopen": 0 or 1},
// {"lead": true}, {"verify": true} or {"spoil": SQL}.
json answer(TwoEngines& engines, const std::string& line) {
  const json request = json::parse(line);
  if (request.contains("reopen")) engines.reopen(request["reopen"]);
  if (request.contains("lead")) engines.change_leader();
  if (request.contains("spoil")) engines.spoil(request["spoil"]);
  if (request.contains("verify")) engines.verify();
  if (!request.contains("batch")) return json::array();
  const CoreLimits limits;
  Batch batch;
  std::vector<json> outcomes;
  for (const json& body : request["batch"]) {
    const std::string text = body.dump();
    Result<JsonValue> read = read_json(text, {}, transaction_rows(limits));
    Result<TransactionRequest> decoded = read ? decode_transaction(*read, limits) : fail(read);
    outcomes.push_back(decoded ? json() : json(decoded.error().message));
    if (decoded) batch.push_back(std::move(decoded->transaction));
  }
  if (batch.empty()) return outcomes;
  return engines.run(std::move(batch), std::move(outcomes), std::hash<std::string>()(line) >> 8U);
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  if (argc != 2) return 2;
  try {
    quorate::prepare_engines();
    quorate::TwoEngines engines(argv[1]);
    for (std::string line; std::getline(std::cin, line);)
      std::cout << quorate::answer(engines, line)
                       .dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)
                << std::endl;
  } catch (const quorate::Finding& finding) {
    std::cout << nlohmann::json{{"kind", finding.kind}, {"text", finding.text}}.dump(
                     -1, ' ', false, nlohmann::json::error_handler_t::replace)
              << std::endl;
    return 1;
  }
}
