// Operators who create, fork, list, compare and delete databases while clients use them. There are
// few names, so they often want the same one, and use it again.
#include <algorithm>
#include <utility>

#include "base/util/error_reason.hpp"
#include "engines/memory/memory_file.hpp"
#include "tests/sim/world.hpp"

namespace quorate::sim {
namespace {

constexpr int kMaxOperatorTries = 6;
constexpr std::int64_t kOriginsApart = 1'000'000;

// Whether the same request may have another result.
bool is_worth_retrying(const Error& error) {
  return error.outcome == Outcome::unknown ||
         (error.reason == ErrorReason::none && is_retryable(error.code));
}

std::int64_t counter_in(const MemoryContent& content) {
  return std::get<std::int64_t>((*content.tables.find("counter")->rows.find(1))->at(1));
}

}  // namespace

struct World::Fork {
  Ledger& ledger;
  std::string file;
  std::size_t sent = 0;
  RestoreEnd end = {};
  int failures = 0;
};

std::string World::in(const Ledger& ledger) {
  return ledger.is_main() ? "" : " in " + database_id_text(ledger.info.id);
}

// Clients go on using a deleted database now and then.
Ledger& World::any_ledger() {
  if (!has_databases_ || scheduler_.random.chance(250)) return main_;
  const bool takes_dropped = disturbs_ && scheduler_.random.chance(50);
  return pick_ledger([takes_dropped](const Ledger& each) {
    return each.is_usable && (takes_dropped || !each.may_be_dropped);
  });
}

// Returns `main` if no other database matches.
Ledger& World::pick_ledger(const std::function<bool(const Ledger&)>& matches) {
  std::vector<Ledger*> found;
  for (auto& [id, ledger] : ledgers_) {
    if (!ledger.is_main() && matches(ledger)) found.push_back(&ledger);
  }
  return found.empty() ? main_ : *found[scheduler_.random.next() % found.size()];
}

WriteOptions World::operator_options() {
  const std::int64_t patience_us = scheduler_.random.between(50'000, 2 * kSecond);
  return {.deadline = deadline_at(scheduler_.now_us() + patience_us)};
}

Ledger& World::new_ledger() {
  const auto id = static_cast<DatabaseId>(ledgers_.size());
  const auto letter = static_cast<char>('a' + scheduler_.random.between(0, names_ - 1));
  Ledger& ledger = ledgers_[id];
  ledger.info = {.id = id, .name = std::string(1, letter)};
  ledger.origin = ledger.attempts = static_cast<std::int64_t>(id) * kOriginsApart;
  return ledger;
}

void World::run_operator() {
  if (!clients_run_) return;
  later(scheduler_.random.between(0, disturbs_ ? 400'000 : 4 * kSecond), [this] {
    if (!clients_run_) return;
    const std::int64_t choice = scheduler_.random.between(0, 99);
    if (choice < 35) return create_database();
    if (choice < 50) return fork_database();
    if (choice < 65) return drop_database();
    if (choice < 75) return list_databases();
    if (choice < 85) return compare_database();
    choice < 90 || !disturbs_ ? lift_limit() : switch_mode();
  });
}

// `done` gets the outcome of all attempts together.
void World::change_catalog(const CatalogChange& change,
                           std::function<void(const Result<DatabaseInfo>&)> done, int tries,
                           bool is_in_doubt) {
  auto answered = [this, change, tries, is_in_doubt,
                   done = std::move(done)](Result<DatabaseInfo> info) {
    trace("change " + std::to_string(std::to_underlying(change.kind)) + " of \"" + change.name +
          "\"" + in(ledgers_.at(change.id)) + ": " + (info ? "done" : info.error().message));
    if (info && info->id != change.id) throw Violation("a change has returned another database");
    if (info) return done(info);
    const bool doubts = is_in_doubt || info.error().outcome == Outcome::unknown;
    if (is_worth_retrying(info.error()) && tries < kMaxOperatorTries && clients_run_) {
      return later(scheduler_.random.between(0, 200'000), [this, change, done, tries, doubts] {
        change_catalog(change, done, tries + 1, doubts);
      });
    }
    if (doubts) info.error().outcome = Outcome::unknown;
    done(info);
  };
  coordinator_for_client().change_catalog(change, operator_options(), std::move(answered));
}

void World::settle(Ledger& ledger) {
  ledger.is_settled = true;
  run_operator();
}

void World::create_database() {
  Ledger& ledger = new_ledger();
  if (scheduler_.random.chance(200))
    ledger.info.max_bytes = static_cast<std::uint64_t>(scheduler_.random.between(500, 1'500));
  const CatalogChange change{
      .id = ledger.info.id, .name = ledger.info.name, .max_bytes = ledger.info.max_bytes};
  change_catalog(change, [this, &ledger](const Result<DatabaseInfo>& info) {
    see_naming(ledger, info);
    if (!info) return settle(ledger);
    ++summary_.databases.created;
    fill_database(ledger, 1);
  });
}

void World::fill_database(Ledger& ledger, int tries) {
  Transaction tables = tables_of(ledger);
  tables.id += std::to_string(tries);
  auto answered = [this, &ledger, tries](const Result<WriteReceipt>& receipt) {
    // An earlier attempt may have created them.
    ledger.is_usable = receipt || (tries > 1 && receipt.error().code == ErrorCode::sql_error);
    if (!ledger.is_usable) check_failure(ledger, receipt.error());
    if (ledger.is_usable || tries == kMaxOperatorTries || !clients_run_) return settle(ledger);
    later(100'000, [this, &ledger, tries] { fill_database(ledger, tries + 1); });
  };
  way_to(ledger)->write(std::move(tables), operator_options(), std::move(answered));
}

// Takes the base from any replica that is in order.
void World::fork_database() {
  const Ledger& source = any_ledger();
  const Host& host = any_host();
  const MemoryDisk::Version content = host.content_of(source.info.id);
  const MemoryTable* journal = content == nullptr ? nullptr : content->tables.find("journal");
  if (journal == nullptr || content->torn || has_wrong_row(host)) return run_operator();
  Ledger& ledger = new_ledger();
  ledger.origin = source.origin;
  ledger.attempts = ledger.acknowledged = counter_in(*content);
  journal->rows.for_each([&](std::int64_t, const MemoryTable::SharedRow& row) {
    ledger.inherited.insert(std::get<std::int64_t>(row->at(1)));
    return true;
  });
  const auto fork = std::make_shared<Fork>(ledger, encode_content({.tables = content->tables}));
  fork->end = {.token = {scheduler_.random.next(), scheduler_.random.next()},
               .total_bytes = fork->file.size(),
               .digest = digest_of(fork->file),
               .is_base = true};
  change_catalog({.id = ledger.info.id}, [this, fork](const Result<DatabaseInfo>& info) {
    info ? send_base(fork) : settle(fork->ledger);
  });
}

void World::send_base(const std::shared_ptr<Fork>& fork) {
  RestoreRecord record{.end = fork->end};
  if (fork->sent < fork->file.size()) {
    const std::size_t size = 1 + scheduler_.random.next() % fork->file.size();
    record = {.offset = fork->sent, .bytes = fork->file.substr(fork->sent, size)};
  }
  auto answered = [this, fork, size = record.bytes.size()](const Result<std::uint64_t>& index) {
    Ledger& ledger = fork->ledger;
    trace("a part of the base" + in(ledger) + ": " + (index ? "done" : index.error().message));
    if (!clients_run_ || (!index && ++fork->failures == kMaxOperatorTries)) return settle(ledger);
    if (index) fork->sent += size;
    if (!index || size != 0) return later(index ? 0 : 100'000, [this, fork] { send_base(fork); });
    change_catalog(
        {.kind = CatalogChange::Kind::update, .id = ledger.info.id, .name = ledger.info.name},
        [this, &ledger](const Result<DatabaseInfo>& info) {
          see_naming(ledger, info);
          // It is still there, and a late copy of the request may name it.
          ledger.is_refused = false;
          ledger.is_usable = info.has_value();
          if (info) ++summary_.databases.forked;
          settle(ledger);
        });
  };
  way_to(fork->ledger)->restore(std::move(record), operator_options(), std::move(answered));
}

void World::drop_database() {
  Ledger& ledger = pick_ledger(
      [](const Ledger& each) { return each.is_settled && !each.is_dropped && !each.is_refused; });
  if (ledger.is_main()) return run_operator();
  ledger.may_be_dropped = true;
  change_catalog({.kind = CatalogChange::Kind::drop, .id = ledger.info.id},
                 [this, &ledger](const Result<DatabaseInfo>& info) {
                   if (info && !std::exchange(ledger.is_dropped, true))
                     ++summary_.databases.dropped;
                   run_operator();
                 });
}

void World::lift_limit() {
  Ledger& ledger =
      pick_ledger([](const Ledger& each) { return each.is_usable && each.info.max_bytes != 0; });
  if (ledger.is_main()) return run_operator();
  ledger.may_be_unlimited = true;
  change_catalog({.kind = CatalogChange::Kind::update, .id = ledger.info.id, .max_bytes = 0},
                 [this](const Result<DatabaseInfo>&) { run_operator(); });
}

void World::list_databases() {
  auto answered = [this, before = ledgers_](const Result<DatabasePage>& page) {
    if (page) check_list(before, *page);
    run_operator();
  };
  coordinator_for_client().list_databases({.limit = kMaxDatabasesInPage}, operator_options(),
                                          std::move(answered));
}

void World::compare_database() {
  const Ledger& ledger = pick_ledger([](const Ledger& each) { return each.is_usable; });
  if (ledger.is_main()) return run_operator();
  coordinator_for_client().verify(
      ledger.info.id, operator_options(), [this, &ledger](const Result<VerifyReport>& report) {
        const auto has_failed = [](const VerifyReport::Node& node) { return !!node.error; };
        if (report && !report->equal && std::ranges::none_of(report->nodes, has_failed))
          throw Violation("the replicas differ" + in(ledger));
        run_operator();
      });
}

void World::switch_mode() {
  const auto mode =
      scheduler_.random.chance(400) ? ConsistencyMode::dual_write : ConsistencyMode::quorum;
  coordinator_for_client().set_mode(mode,
                                    {.deadline = deadline_at(scheduler_.now_us() + kSecond / 2)},
                                    [this](const Result<std::uint64_t>& index) {
                                      if (index)
                                        settings_index_ = std::max(settings_index_, *index);
                                      if (index)
                                        trace("the mode is set at " + std::to_string(*index));
                                      run_operator();
                                    });
}

}  // namespace quorate::sim
