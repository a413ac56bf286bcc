// A client whose transactions take turns: it reads the counter, writes a row, and in a last step
// sets the counter and deletes that row. Sometimes it is slow, gives up, or just leaves.
//
// The checks of every run notice if a write in between is overwritten, or the row is ever seen. The
// counter may be undecided when it is read, but not once a statement has failed because of it.
#include <utility>

#include "core/data/write_lock_steps.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {

struct World::LockHolder {
  int client = 0;
  Ledger& ledger;
  std::uint64_t number = 0;
  std::vector<Statement> answered = {};
  // Last one first.
  std::vector<std::string> to_send = {};
  Digest progress = {};
  std::int64_t counter = 0;

  std::vector<Statement> earlier(bool replays) const {
    return replays ? answered : std::vector<Statement>();
  }
  LockStep lock(bool replays) const {
    return replays ? LockStep::opening(number) : LockStep::continuation(number, progress);
  }
};

void World::write_in_steps(int client, Ledger& ledger) {
  const auto holder = std::make_shared<LockHolder>(LockHolder{
      .client = client, .ledger = ledger, .number = static_cast<std::uint64_t>(++next_step_)});
  // Without answers to compare, every step would commit, and that alone would be noticed.
  if (broken_ != Rule::compare_answers)
    holder->to_send.emplace_back("INSERT INTO journal (key, stamp) VALUES (-1, random())");
  holder->to_send.emplace_back("SELECT value FROM counter WHERE id = 1");
  send_step(holder, true);
}

void World::send_step(const std::shared_ptr<LockHolder>& holder, bool replays) {
  if (!clients_run_) return;
  if (holder->to_send.empty())
    return scheduler_.random.chance(200) ? fail_step(holder, replays)
                                         : commit_step(holder, replays);
  Transaction step{.id = "s" + std::to_string(++next_step_),
                   .statements = holder->earlier(replays),
                   .lock = holder->lock(replays)};
  const bool gives_up = !replays && scheduler_.random.chance(50);
  const Repetition repetition{.clock_ms = 1, .seed = static_cast<std::uint64_t>(next_step_)};
  step.statements.push_back({.sql = holder->to_send.back(), .repetition = repetition});
  if (gives_up) {
    step.statements.clear();
    step.lock = LockStep::release(holder->number);
  }
  auto go_on = [this, holder, step, gives_up,
                floor = holder->ledger.acknowledged](const Result<WriteReceipt>& receipt) {
    const bool is_lost = !receipt && must_reopen(receipt.error());
    if (is_lost) return later(0, [this, holder] { send_step(holder, true); });
    if (!receipt || gives_up || scheduler_.random.chance(50)) return run_client(holder->client);
    const StatementResult& result = receipt->result.statements.back();
    if (holder->answered.empty()) {
      holder->counter = std::get<std::int64_t>(result.rows.at(0).at(0));
      check_read(holder->ledger, holder->counter, floor, "opening");
    }
    Statement answered = step.statements.back();
    Repetition told = answered.repetition.value_or(Repetition{});
    told.answer = answer_digest(result);
    answered.repetition = told;
    holder->progress = progress_after(holder->progress, told);
    holder->answered.push_back(std::move(answered));
    holder->to_send.pop_back();
    const std::int64_t most_us =
        scheduler_.random.chance(lock_share_ > 100 ? 30 : 300) ? 150'000 : 2'000;
    later(scheduler_.random.between(0, most_us), [this, holder] { send_step(holder, false); });
  };
  way_to(holder->ledger)
      ->write(std::move(step), {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
              std::move(go_on));
}

void World::fail_step(const std::shared_ptr<LockHolder>& holder, bool replays) {
  Transaction step{.id = "s" + std::to_string(++next_step_),
                   .statements = holder->earlier(replays),
                   .lock = holder->lock(replays)};
  const std::size_t number = first_number(step) + step.statements.size();
  step.statements.push_back({.sql = "UPDATE counter SET value = 0 WHERE id = 1 AND value < ?",
                             .parameters = {.positional = {holder->counter}, .named = {}},
                             .repetition = Repetition{.clock_ms = 1}});
  auto go_on = [this, holder, number](const Result<WriteReceipt>& receipt) {
    if (receipt) throw Violation("the counter fell within a transaction" + in(holder->ledger));
    if (must_reopen(receipt.error())) return later(0, [this, holder] { send_step(holder, true); });
    if (is_answer(receipt.error().code) && receipt.error().statement == number)
      acknowledge(holder->ledger, holder->counter);
    if (!clients_run_) return;
    way_to(holder->ledger)
        ->write(
            {.id = "s" + std::to_string(++next_step_), .lock = LockStep::release(holder->number)},
            {.deadline = deadline_at(scheduler_.now_us() + kSecond)}, [](const auto&) {});
    read_from(coordinator_for_client(), holder->ledger, ReadConsistency::linearizable, "",
              [this, holder] { run_client(holder->client); });
  };
  way_to(holder->ledger)
      ->write(std::move(step), {.deadline = deadline_at(scheduler_.now_us() + kSecond)},
              std::move(go_on));
}

void World::commit_step(const std::shared_ptr<LockHolder>& holder, bool replays) {
  Write& write = new_write(holder->ledger, false);
  std::vector<Statement>& statements = write.transaction.statements;
  statements.front() = {.sql = "UPDATE counter SET value = ?, version = version + 1 WHERE id = 1",
                        .parameters = {.positional = {holder->counter + 1}, .named = {}}};
  std::vector<Statement> before = holder->earlier(replays);
  before.push_back({.sql = "DELETE FROM journal WHERE key = -1", .allow_no_rows = true});
  statements.insert(statements.begin(), before.begin(), before.end());
  write.transaction.lock = holder->lock(replays);
  send_write(write, [this, holder, replays, &write] {
    replays || !write.is_refused ? run_client(holder->client) : send_step(holder, true);
  });
}

}  // namespace quorate::sim
