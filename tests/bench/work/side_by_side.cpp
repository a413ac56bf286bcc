#include "tests/bench/work/side_by_side.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tests/bench/quantile.hpp"

namespace quorate::bench {
namespace {

std::string row_beside(const Measurement& first, const Measurement& other) {
  std::string ratio;
  if (&first != &other) {
    const std::vector<double> all = ratios_of(first, other, &RunResult::per_second);
    ratio = fmt::format("{:.2f} ({:.2f}–{:.2f})", quantile(all, 0.5), quantile(all, 0.25),
                        quantile(all, 0.75));
  }
  return fmt::format("| {} | {} | {:.0f} | {} | {} | {} | {:.2f} + {:.2f} | {} | {} |\n",
                     &first == &other ? fmt::format("{}, {}", first.name, first.connections) : "",
                     other.target, other.median(), ratio, time_text(other.latency(0.5)),
                     time_text(other.latency(0.99)), other.node_cores(), other.generator_cores(),
                     other.node_resident_kib() / 1024, other.errors());
}

}  // namespace

std::vector<double> ratios_of(const Measurement& ours, const Measurement& theirs,
                              const Figure& figure) {
  std::vector<double> all;
  for (std::size_t round = 0; round < std::min(ours.runs.size(), theirs.runs.size()); ++round) {
    if (const double below = figure(theirs.runs[round]); below > 0)
      all.push_back(figure(ours.runs[round]) / below);
  }
  return all;
}

std::string side_by_side(const std::vector<Measurement>& measurements) {
  std::string text =
      "| load, connections | target | per second | the first, times this (middle half) | p50 | p99 "
      "| cores of nodes + clients | MiB of a node | errors "
      "|\n|---|---|--:|--:|--:|--:|--:|--:|--:|\n";
  for (const Measurement& first : measurements) {
    const auto is_same = [&first](const Measurement& other) {
      return other.name == first.name && other.connections == first.connections;
    };
    if (&*std::ranges::find_if(measurements, is_same) != &first) continue;
    for (const Measurement& other : measurements) {
      if (is_same(other)) text += row_beside(first, other);
    }
  }
  return text;
}

}  // namespace quorate::bench
