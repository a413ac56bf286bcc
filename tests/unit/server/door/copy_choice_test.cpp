#include "server/door/copy_choice.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <ranges>

namespace quorate::door {
namespace {

using DoorReports = std::map<NodeId, ReportedCopy>;
using DoorChooser = CopyChoice (*)(const DoorReports&, const NodeId&, std::size_t);

constexpr std::size_t kDoorNodes = 4;

ReportedCopy copy_with(MainKind kind, std::uint64_t rows) {
  return {.kind = kind, .rows = {.tables = {}, .schema = {.low = rows}}};
}

// Every way in which four nodes can be absent, or report one of these.
std::vector<DoorReports> all_door_reports() {
  const std::array copies{
      copy_with(MainKind::none, 0),         copy_with(MainKind::unusable_rows, 0),
      copy_with(MainKind::rows, 1),         copy_with(MainKind::rows, 2),
      copy_with(MainKind::doubted_rows, 3), copy_with(MainKind::pages, 0)};
  std::vector<DoorReports> all{{}};
  for (std::size_t node = 1; node <= kDoorNodes; ++node) {
    for (const DoorReports& others : std::vector(all)) {
      for (const ReportedCopy& copy : copies) all.emplace_back(others)[std::to_string(node)] = copy;
    }
  }
  return all;
}

std::size_t count_copies(const DoorReports& reports, const ReportedCopy& like) {
  return std::ranges::count_if(reports | std::views::values, [&](const ReportedCopy& copy) {
    return copy.kind == like.kind && copy.rows == like.rows;
  });
}

bool loses_no_rows(DoorChooser choose, const DoorReports& reports, const NodeId& leader) {
  const CopyChoice choice = choose(reports, leader, kDoorNodes);
  const std::size_t most = std::max(count_copies(reports, copy_with(MainKind::rows, 1)),
                                    count_copies(reports, copy_with(MainKind::rows, 2)));
  if (count_copies(reports, copy_with(MainKind::pages, 0)) != 0)
    return choice.step == CopyChoice::Step::finish;
  if (most == 0 && reports.size() < kDoorNodes) return choice.step == CopyChoice::Step::wait;
  if (choice.step == CopyChoice::Step::finish)
    return count_copies(reports, copy_with(MainKind::none, 0)) == kDoorNodes;
  if (choice.step != CopyChoice::Step::convert) {
    return choice.step == CopyChoice::Step::give_up && most == 0 &&
           count_copies(reports, copy_with(MainKind::doubted_rows, 3)) == 0;
  }
  const ReportedCopy& source = reports.at(choice.source);
  const bool is_best = most == 0
                           ? source.kind == MainKind::doubted_rows
                           : source.kind == MainKind::rows && count_copies(reports, source) == most;
  return is_best && choose(reports, choice.source, kDoorNodes).source == choice.source;
}

bool always_loses_no_rows(DoorChooser choose) {
  return std::ranges::all_of(all_door_reports(), [&](const DoorReports& reports) {
    return std::ranges::all_of(reports | std::views::keys, [&](const NodeId& leader) {
      return loses_no_rows(choose, reports, leader);
    });
  });
}

TEST_CASE("the door converts the rows that most nodes have, and their node keeps leadership") {
  CHECK(always_loses_no_rows(choose_copy));
}

TEST_CASE("a door that ignores absent nodes, or asks only the leader, would lose rows") {
  CHECK_FALSE(
      always_loses_no_rows([](const DoorReports& reports, const NodeId& leader, std::size_t) {
        return choose_copy(reports, leader, reports.size());
      }));
  CHECK_FALSE(
      always_loses_no_rows([](const DoorReports& reports, const NodeId& leader, std::size_t nodes) {
        CopyChoice choice = choose_copy(reports, leader, nodes);
        if (reports.at(leader).kind == MainKind::rows) choice.source = leader;
        return choice;
      }));
}

}  // namespace
}  // namespace quorate::door
