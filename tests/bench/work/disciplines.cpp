#include "tests/bench/work/disciplines.hpp"

#include <random>
#include <string>
#include <utility>

#include "tests/bench/goals.hpp"
#include "tests/bench/workloads.hpp"

namespace quorate::bench {
namespace {

Discipline of_application(std::string name, std::size_t connections, const DataSizes& sizes,
                          Work work, Form form = Form::request) {
  const bool has_lines = form == Form::stream || form == Form::queue;
  return {std::move(name), connections, has_lines ? kStreamLines : 1,
          [=](Target& target, std::size_t count) {
            return target.client({Application(work, sizes, std::random_device()()), form, count});
          },
          true};
}

Discipline of_inserts(std::string name, std::size_t connections) {
  return {std::move(name), connections, 1,
          [](Target& target, std::size_t count) { return target.inserts(count, kSmallRowBytes); }};
}

Discipline of_reads(std::string name, std::size_t connections, ReadKind kind) {
  return {std::move(name), connections, 1,
          [kind](Target& target, std::size_t count) { return target.reads(count, kind); }};
}

}  // namespace

std::vector<Discipline> near_disciplines(const DataSizes& sizes, std::size_t many) {
  return {
      of_inserts(kInserts, 1),
      of_inserts(kInserts, many),
      of_application(kNotes, many, sizes, Work::inserts),
      of_reads(kLocalReads, many, ReadKind::local),
      of_reads(kLinearizableReads, many, ReadKind::linearizable),
      of_application("95% reads, 5% writes", many, sizes, Work::mostly_reads),
      of_application(kIndexedInserts, many, sizes, Work::indexed_inserts),
      of_application(kTransfers, many, sizes, Work::transfers),
      of_application("transfers as a stream", kStreamConnections, sizes, Work::transfers,
                     Form::stream),
      of_application(kTransferSteps, kStepConnections, sizes, Work::transfers, Form::statements),
      of_application(kStream, kStreamConnections, sizes, Work::inserts, Form::stream),
      of_application(kQueue, kStreamConnections, sizes, Work::inserts, Form::queue),
      {kBulkInserts, 1, kBulkRows,
       [](Target& target, std::size_t /*count*/) { return target.bulk_inserts(); }}};
}

std::vector<Discipline> far_disciplines(const DataSizes& sizes, std::size_t many) {
  return {of_inserts("links of 2 ms: INSERT one row", 1),
          of_inserts("links of 2 ms: INSERT one row", many),
          of_application("links of 2 ms: transfers in one request", many, sizes, Work::transfers),
          of_application(kFarTransferSteps, kStepConnections, sizes, Work::transfers,
                         Form::statements)};
}

std::vector<Discipline> spread_disciplines(const DataSizes& sizes) {
  const auto make = [sizes](Target& target, std::size_t count) {
    return target.client({.application = {Work::transfers, sizes, std::random_device()()},
                          .form = Form::statements,
                          .connections = count,
                          .is_spread = true});
  };
  return {{kSpreadTransferSteps, kStepConnections, 1, make, true}};
}

std::vector<Discipline> large_disciplines(const DataSizes& sizes, std::size_t many) {
  return {of_application("large database: UPDATE by id", many, sizes, Work::large_updates),
          of_application("large database: SELECT by id", many, sizes, Work::large_reads)};
}

}  // namespace quorate::bench
