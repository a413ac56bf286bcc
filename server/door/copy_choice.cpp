#include "server/door/copy_choice.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace quorate::door {

CopyChoice choose_copy(const std::map<NodeId, ReportedCopy>& reports, const NodeId& leader,
                       std::size_t data_nodes) {
  using Step = CopyChoice::Step;
  const auto count = [&](MainKind kind, const ContentDigest* rows = nullptr) {
    return static_cast<std::size_t>(
        std::ranges::count_if(reports | std::views::values, [&](const ReportedCopy& copy) {
          return copy.kind == kind && (rows == nullptr || copy.rows == *rows);
        }));
  };
  // The switch is committed then, and a node that still has rows could not follow it.
  if (count(MainKind::pages) != 0) return {.step = Step::finish};
  const MainKind kind = count(MainKind::rows) != 0 ? MainKind::rows : MainKind::doubted_rows;
  if (kind != MainKind::rows && reports.size() < data_nodes) return {};
  if (count(kind) == 0)
    return {.step = count(MainKind::unusable_rows) == 0 ? Step::finish : Step::give_up};
  const auto rank = [&](const auto& report) {
    const auto& [node, copy] = report;
    return std::pair(copy.kind == kind ? count(kind, &copy.rows) : 0, node == leader);
  };
  const auto& best = *std::ranges::max_element(reports, {}, rank);
  const std::size_t agreeing = rank(best).first;
  return {.step = Step::convert,
          .source = best.first,
          .is_disputed = agreeing < count(kind) && 2 * agreeing <= data_nodes};
}

}  // namespace quorate::door
