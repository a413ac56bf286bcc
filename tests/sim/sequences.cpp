// Writes that are sent one after the other without waiting, like the lines of a stream. The counter
// that they return tells in which order they took effect.
#include <algorithm>
#include <ranges>

#include "tests/sim/world.hpp"

namespace quorate::sim {

struct World::Sequence {
  int client = 0;
  Ledger& ledger;
  std::shared_ptr<Database> database;
  std::uint64_t id = 0;
  std::int64_t unsent = 0;
  std::int64_t unanswered = 0;
  // Counter values by key, of the writes that were applied.
  std::map<std::int64_t, std::int64_t> values = {};
};

void World::write_sequence(int client, Ledger& ledger) {
  const std::int64_t length = scheduler_.random.between(2, 12);
  write_next(std::make_shared<Sequence>(Sequence{.client = client,
                                                 .ledger = ledger,
                                                 .database = way_to(ledger),
                                                 .id = static_cast<std::uint64_t>(next_key_),
                                                 .unsent = length}));
}

void World::write_next(const std::shared_ptr<Sequence>& sequence) {
  if (!clients_run_) return;
  Write& write = new_write(sequence->ledger, scheduler_.random.chance(100));
  Transaction transaction = write.transaction;
  transaction.id = "t" + std::to_string(write.key) + "." + std::to_string(++write.sent);
  trace("writes " + transaction.id + " in sequence " + std::to_string(sequence->id) +
        in(sequence->ledger));
  --sequence->unsent;
  ++sequence->unanswered;
  const auto answered = [this, sequence, &write](const Result<WriteReceipt>& receipt) {
    see_answer(write, receipt);
    // One that fails may be tried again by the next leader, after those behind it.
    if (receipt && !write.expected) sequence->values[write.key] = write.value;
    if (!std::ranges::is_sorted(std::views::values(sequence->values)))
      throw Violation("write " + std::to_string(write.key) + " took effect out of its order");
    if (--sequence->unanswered == 0 && sequence->unsent == 0) run_client(sequence->client);
  };
  const std::int64_t patience_us = scheduler_.random.between(20'000, 3'000'000);
  if (sequence->unsent != 0) {
    const std::int64_t pause_us = scheduler_.random.chance(700) ? 0 : 20'000;
    later(scheduler_.random.between(0, pause_us), [this, sequence] { write_next(sequence); });
  }
  sequence->database->write(
      std::move(transaction),
      {.deadline = deadline_at(scheduler_.now_us() + patience_us), .sequence = sequence->id},
      answered);
}

}  // namespace quorate::sim
