// The simulated clients. Every write increments a counter, reads it back, and inserts two journal
// rows with its key, so that its outcome can be determined from the content of any node.
#include <ranges>
#include <tuple>

#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr std::int64_t kRegisters = 4;
// One in this many writes has parameter rows.
constexpr std::int64_t kOfOneWithRows = 4;
// Maximum number of times that a write with a key is sent.
constexpr int kMaxSent = 4;

Statement statement(std::string sql, std::vector<Value> parameters = {}) {
  return {.sql = std::move(sql), .parameters = {.positional = std::move(parameters), .named = {}}};
}

const char* name_of(ReadConsistency consistency) {
  switch (consistency) {
    case ReadConsistency::local: return "local";
    case ReadConsistency::leader: return "leader";
    case ReadConsistency::linearizable: return "linearizable";
  }
  return "";
}

}  // namespace

Transaction World::tables_of(const Ledger& ledger) {
  Transaction transaction;
  transaction.id = "tables";
  transaction.statements = {
      statement("CREATE TABLE counter (id INTEGER PRIMARY KEY, value INTEGER, version INTEGER)"),
      statement("CREATE TABLE journal (id INTEGER PRIMARY KEY, key INTEGER, stamp INTEGER)"),
      statement("CREATE TABLE registers (id INTEGER PRIMARY KEY, value INTEGER, version INTEGER)"),
      statement("INSERT INTO counter (id, value, version) VALUES (1, " +
                std::to_string(ledger.origin) + ", 0)")};
  for (std::int64_t id = 0; id < kRegisters; ++id) {
    transaction.statements.push_back(
        statement("INSERT INTO registers (id, value, version) VALUES (?, 0, 0)", {id}));
  }
  return transaction;
}

void World::create_tables() {
  auto done = std::make_shared<bool>(false);
  const auto write = [this, transaction = tables_of(main_), done](const auto& again) -> void {
    coordinators_.front()->write(transaction,
                                 {.deadline = deadline_at(scheduler_.now_us() + 5 * kSecond)},
                                 [this, done, again](const auto& receipt) {
                                   if (receipt) *done = true;
                                   if (!receipt) later(10'000, [again] { again(again); });
                                 });
  };
  write(write);
  run_until_done(*done, 10 * kSecond, "the tables are not created");
}

void World::run_client(int client) {
  if (!clients_run_) return;
  const bool hurries = disturbs_ && scheduler_.random.chance(hurried_clients_);
  const std::int64_t most_us = hurries ? 2'000 : disturbs_ ? 120'000 : calm_pause_us_;
  later(scheduler_.random.between(0, most_us), [this, client] {
    if (!clients_run_) return;
    Ledger& ledger = any_ledger();
    if (scheduler_.random.chance(700)) {
      write_once(client, ledger);
    } else {
      read_once(client, ledger);
    }
  });
}

// Reads the counter in one request, and sets it in the next one. Only the comparison of answers
// keeps others from being overwritten.
void World::write_interactively(int client, Ledger& ledger) {
  Statement read = statement("SELECT value FROM counter WHERE id = 1");
  read.repetition = Repetition{.clock_ms = 1, .seed = 1};
  Transaction first;
  first.id = "i" + std::to_string(next_key_);
  first.statements = {read};
  const auto deadline = deadline_at(scheduler_.now_us() + kSecond);
  auto go_on = [this, client, &ledger, read](const Result<WriteReceipt>& tried) mutable {
    if (!tried || !clients_run_) return run_client(client);
    const StatementResult& answer = tried->result.statements.front();
    const auto value = std::get<std::int64_t>(answer.rows.at(0).at(0));
    read.repetition->answer = answer_digest(answer);
    Write& write = new_write(ledger, false);
    std::vector<Statement>& statements = write.transaction.statements;
    statements.front() =
        statement("UPDATE counter SET value = ?, version = version + 1 WHERE id = 1", {value + 1});
    statements.insert(statements.begin(), read);
    send_write(write, [this, client] { run_client(client); });
  };
  way_to(ledger)->write(std::move(first), {.deadline = deadline}, std::move(go_on));
}

void World::write_once(int client, Ledger& ledger) {
  if (scheduler_.random.chance(100)) return write_interactively(client, ledger);
  if (scheduler_.random.chance(lock_share_)) return write_in_steps(client, ledger);
  if (scheduler_.random.chance(30)) return write_sequence(client, ledger);
  Write& write = new_write(ledger, scheduler_.random.chance(250));
  send_write(write, [this, client] { run_client(client); });
  if (!write.transaction.key || !scheduler_.random.chance(200)) return;
  later(scheduler_.random.between(0, kSecond), [this, &write] {
    if (clients_run_) send_write(write, [] {});
  });
}

World::Write& World::new_write(Ledger& ledger, bool changes_register) {
  const std::int64_t key = next_key_++;
  Transaction transaction;
  if (scheduler_.random.chance(100)) transaction.mode = ConsistencyMode::dual_write;
  transaction.statements = {
      statement("UPDATE counter SET value = value + 1, version = version + 1 WHERE id = 1"),
      statement("SELECT value FROM counter WHERE id = 1")};
  if (key % kOfOneWithRows == 0) {
    ParameterRowsWriter rows;
    for (int row = 0; row < 2; ++row) {
      rows.put(key);
      rows.end_row();
    }
    Statement both = statement("INSERT INTO journal (key, stamp) VALUES (?, random())");
    both.rows = rows.take(1, {});
    transaction.statements.push_back(std::move(both));
  } else {
    transaction.statements.push_back(
        statement("INSERT INTO journal (key, stamp) VALUES (?, unixepoch())", {key}));
    transaction.statements.push_back(
        statement("INSERT INTO journal (key, stamp) VALUES (?, random())", {key}));
  }
  std::optional<std::pair<std::int64_t, std::int64_t>> expected;
  if (changes_register) {
    const std::int64_t id = scheduler_.random.between(0, kRegisters - 1);
    const std::int64_t latest = register_version(ledger, id);
    // A version that is yet to come makes a write that fails now and succeeds later.
    expected = {id, scheduler_.random.chance(700)   ? latest
                    : scheduler_.random.chance(500) ? latest + 1
                                                    : scheduler_.random.between(0, latest)};
    transaction.statements.push_back(statement(
        "UPDATE registers SET value = ?, version = version + 1 WHERE id = ? AND version = ?",
        {key, id, expected->second}));
  }
  ++ledger.attempts;
  if (scheduler_.random.chance(400)) {
    // Other databases have the same keys, for other requests.
    transaction.key = {.key = "k" + std::to_string(ledger.attempts - ledger.origin),
                       .request = {.high = 0, .low = static_cast<std::uint64_t>(key)},
                       .keep_us = kDay};
  }
  Write& write = writes_[key];
  write = {.key = key,
           .ledger = &ledger,
           .transaction = std::move(transaction),
           .expected = expected,
           .settings_index = settings_index_,
           .is_too_late = ledger.is_dropped};
  return write;
}

// Sends the write, or retries it if it has a key. `then` is called after the response.
void World::send_write(Write& write, std::function<void()> then) {
  send_write_to(coordinator_for_client(), write, std::move(then));
}

void World::send_write_to(MultiDbCoordinator& coordinator, Write& write, std::function<void()> then,
                          std::int64_t patience_us) {
  const int earlier = write.answered;
  write.is_refused = false;
  Transaction transaction = write.transaction;
  transaction.id = "t" + std::to_string(write.key) + "." + std::to_string(++write.sent);
  if (patience_us == 0) {
    const bool is_impatient = disturbs_ && scheduler_.random.chance(impatient_clients_);
    patience_us = is_impatient ? scheduler_.random.between(1'000, 100'000)
                               : scheduler_.random.between(200'000, 3 * kSecond);
  }
  const auto deadline = deadline_at(scheduler_.now_us() + patience_us);
  trace("writes " + transaction.id + in(*write.ledger));
  auto answered = std::make_shared<bool>(false);
  const std::int64_t version =
      write.expected ? register_version(*write.ledger, write.expected->first) : 0;
  coordinator.database(write.ledger->info)
      ->write(std::move(transaction), {.deadline = deadline},
              [this, &write, answered, version, earlier,
               then = std::move(then)](const Result<WriteReceipt>& receipt) {
                if (std::exchange(*answered, true))
                  throw Violation("write " + std::to_string(write.key) + " was answered twice");
                if (!receipt) check_refusal(write, version, receipt.error());
                see_answer(write, receipt);
                write.is_refused = write.sent == earlier + 1 && !receipt &&
                                   receipt.error().outcome == Outcome::not_applied;
                if (write.transaction.key && write.sent < kMaxSent && clients_run_ &&
                    scheduler_.random.chance(400)) {
                  return later(scheduler_.random.between(0, kSecond / 2),
                               [this, &write, then] { send_write(write, then); });
                }
                if (write.transaction.key && scheduler_.random.chance(300)) ask_for_key(write);
                then();
              });
}

void World::see_answer(Write& write, const Result<WriteReceipt>& receipt) {
  ++write.answered;
  const Outcome outcome = receipt ? Outcome::applied : receipt.error().outcome;
  trace("write " + std::to_string(write.key) + ": " + std::string(to_string(outcome)) +
        (receipt ? " at " + std::to_string(receipt->index) : " " + receipt.error().message));
  if (!receipt) {
    check_failure(*write.ledger, receipt.error());
    ++(outcome == Outcome::unknown ? summary_.unknown : summary_.not_applied);
    const bool first = !write.outcome;
    if (first || (outcome == Outcome::unknown && *write.outcome == Outcome::not_applied))
      write.outcome = outcome;
    return;
  }
  ++summary_.applied;
  see_applied(write, *receipt);
  write.ledger->is_main() ? check_prepared_everywhere(*receipt) : check_receipt(write, *receipt);
}

// However often a write is sent, it must be applied only once, and all responses must agree.
void World::see_applied(Write& write, const WriteReceipt& receipt) {
  const auto has_rows = [](const StatementResult& result) { return !result.rows.empty(); };
  const auto results = receipt.result.statements | std::views::reverse;
  const auto value =
      std::get<std::int64_t>(std::ranges::find_if(results, has_rows)->rows.at(0).at(0));
  if (write.outcome == Outcome::applied && (write.index != receipt.index || write.value != value)) {
    throw Violation("write " + std::to_string(write.key) + " was told to have happened at index " +
                    std::to_string(write.index) + " and at index " + std::to_string(receipt.index));
  }
  write.outcome = Outcome::applied;
  write.index = receipt.index;
  write.value = value;
  write.ledger->last_write = {receipt.index, value};
  acknowledge(*write.ledger, value);
}

void World::ask_for_key(Write& write) {
  const bool was_applied = write.outcome == Outcome::applied;
  const bool was_refused = write.outcome == Outcome::not_applied && write.answered == write.sent;
  way_to(*write.ledger)
      ->find_key(write.transaction.key->key,
                 {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
                 [this, &write, was_applied, was_refused](const Result<KeyState>& state) {
                   if (!state) return;
                   const bool is_committed = state->state == KeyState::State::committed;
                   trace("key of write " + std::to_string(write.key) +
                         (is_committed ? ": committed" : ": not committed"));
                   if (was_applied && !is_committed)
                     throw Violation("the key of write " + std::to_string(write.key) +
                                     ", which was applied, is not known");
                   if (was_refused && is_committed && write.answered == write.sent &&
                       write.outcome == Outcome::not_applied)
                     throw Violation("the key of write " + std::to_string(write.key) +
                                     ", which was refused, is committed");
                   if (is_committed) see_applied(write, *state->receipt);
                 });
}

void World::read_once(int client, Ledger& ledger) {
  constexpr ReadConsistency kinds[] = {ReadConsistency::linearizable, ReadConsistency::linearizable,
                                       ReadConsistency::leader, ReadConsistency::local};
  const ReadConsistency consistency = kinds[scheduler_.random.between(0, 3)];
  const auto node = static_cast<std::size_t>(
      scheduler_.random.between(0, static_cast<std::int64_t>(hosts_.size()) - 1));
  const bool is_local = consistency == ReadConsistency::local;
  read_from(coordinator_for_client(), ledger, consistency, is_local ? hosts_[node]->config.id : "",
            [this, client] { run_client(client); });
}

void World::acknowledge(Ledger& ledger, std::int64_t value) {
  if (value <= ledger.acknowledged) return;
  ledger.acknowledged = value;
  ledger.acknowledgements.emplace_back(scheduler_.now_us(), value);
}

// Returns the lowest value that a read starting now may return. The leader's own data may lack what
// another leader has acknowledged since, but for no longer than an election timeout.
std::int64_t World::least_to_read(Ledger& ledger, ReadConsistency consistency) {
  if (consistency == ReadConsistency::linearizable) return ledger.acknowledged;
  // In dual_write, the leader commits last, so other nodes may show what it has not acknowledged
  // yet.
  const std::int64_t since =
      scheduler_.now_us() - std::max(longest_election_timeout_us(), to_us(timing_.commit_wait));
  auto& acknowledgements = ledger.acknowledgements;
  while (acknowledgements.size() > 1 && acknowledgements[1].first < since)
    acknowledgements.pop_front();
  const bool counts = consistency == ReadConsistency::leader && !acknowledgements.empty() &&
                      acknowledgements.front().first < since;
  return counts ? acknowledgements.front().second : 0;
}

void World::read_from(MultiDbCoordinator& coordinator, Ledger& ledger, ReadConsistency consistency,
                      const NodeId& node, std::function<void()> then) {
  std::int64_t floor = least_to_read(ledger, consistency);
  Index min_index = 0;
  if (has_databases_ && consistency == ReadConsistency::local && scheduler_.random.chance(500))
    std::tie(min_index, floor) = ledger.last_write;
  const auto deadline =
      deadline_at(scheduler_.now_us() + scheduler_.random.between(100'000, 2 * kSecond));
  coordinator.database(ledger.info)
      ->query(
          {.sql = "SELECT value FROM counter WHERE id = 1", .parameters = {}},
          {.consistency = consistency, .min_index = min_index, .deadline = deadline, .node = node},
          [this, &ledger, floor, consistency, was_dropped = ledger.is_dropped,
           then = std::move(then)](const Result<QueryResponse>& answer) {
            const bool is_current = consistency == ReadConsistency::linearizable;
            if (!answer && is_current) check_failure(ledger, answer.error());
            if (answer && is_current && was_dropped)
              throw Violation("a linearizable read succeeded" + in(ledger) + ", which was deleted");
            if (answer) {
              ++summary_.reads;
              const auto value = std::get<std::int64_t>(answer->result.rows.at(0).at(0));
              trace("read " + std::to_string(value) + " on " + answer->node + in(ledger));
              check_read(ledger, value, floor, name_of(consistency));
              if (is_current) acknowledge(ledger, value);
            }
            then();
          });
}

}  // namespace quorate::sim
