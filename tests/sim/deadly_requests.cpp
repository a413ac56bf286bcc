// Requests that stall or kill every leader that runs them. Each may cost one leader, or two if the
// first dies without a word. Other requests that the leader had must succeed.
#include <algorithm>
#include <utility>

#include "core/runtime/last_words.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {

// Lets time pass for all other threads, from within a task of the host's writer.
void World::hold_writer(Host& host, std::int64_t time_us) {
  const auto is_over = std::make_shared<bool>(false);
  host.writer->block_until(scheduler_.now_us() + time_us + 1);
  later(time_us, [is_over] { *is_over = true; });
  run_until_done(*is_over, 2 * time_us, "time stands still");
}

void World::see_run(Host& host, const Transaction& transaction) {
  using Kind = Harm::Kind;
  if (!harm_ || transaction.id != harm_->transaction || host.crash_scheduled) return;
  const Kind kind = harm_->kind;
  trace(transaction.id + " brings down " + host.config.id);
  ++summary_.victims;
  if (++harm_->victims > (kind == Kind::killed_for_memory ? 2 : 1))
    throw Violation("one request has brought down " + std::to_string(harm_->victims) + " leaders");
  // A simulated coordinator outlives its process, but a real request would not.
  const bool dies_with_sender = kind == Kind::killed_for_memory && &host == harm_->sender;
  if (kind == Kind::hanging_disk || dies_with_sender) harm_->transaction.clear();
  if (kind == Kind::hanging_disk || kind == Kind::endless_loop) {
    host.spins = kind == Kind::endless_loop;
    hold_writer(host, 8 * kSecond);
    host.spins = false;
    return;
  }
  if (kind == Kind::crash) {
    LastWords::say();
    hold_writer(host, kSecond / 2);
  }
  host.node->stop();
  host.crash_scheduled = true;
  later(0, [this, &host] { crash(host, true); });
}

void World::check_deadly_request() {
  check_membership();
  const auto kind = static_cast<Harm::Kind>(scheduler_.random.between(0, embedded_ ? 1 : 3));
  const Host* const sender = any_follower();
  if (sender == nullptr || committed_membership()->voters() < 3 || has_corrupted_) return;
  // A leader that restarts and is elected again cannot tell whether a write is among the commits
  // that its sender had not heard of.
  const auto is_informed = [&] {
    return std::ranges::all_of(hosts_, [&](const auto& host) {
      return !is_up(*host) || sender->view().commit >= host->view().commit;
    });
  };
  run_until_true(is_informed, kSecond);
  Write& deadly = new_write(main_, false);
  Write& innocent = new_write(main_, false);
  harm_ = {.kind = kind, .transaction = "t" + std::to_string(deadly.key) + ".1", .sender = sender};
  // The connections of a process that dies are closed.
  const bool told = std::exchange(network_.tells_of_crashes, true);
  for (Write* write : {&deadly, &innocent}) {
    write->transaction.mode.reset();
    send_write_to(coordinator_of(*sender), *write, [] {}, 20 * kSecond);
  }
  run_until_true([&] { return deadly.answered + innocent.answered == 2; }, 30 * kSecond);
  // Nodes that are down come back.
  run_until(scheduler_.now_us() + 4 * kSecond);
  network_.tells_of_crashes = told;
  harm_.reset();
  if (kind == Harm::Kind::killed_for_memory) return;
  if (innocent.outcome != Outcome::applied)
    throw Violation("a write failed because another one brought down its leader");
  if (deadly.outcome !=
      (kind == Harm::Kind::hanging_disk ? Outcome::applied : Outcome::not_applied))
    throw Violation("the write that a leader was lost in has the wrong outcome");
}

}  // namespace quorate::sim
