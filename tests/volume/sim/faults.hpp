// What goes wrong in a trial, and what its operator does. Some faults block until they are over.
#pragma once

#include <span>

#include "tests/volume/sim/world.hpp"

namespace quorate::volume::simulation {

struct Fault {
  // A mild one ends no ownership.
  enum class Kind : std::uint8_t { mild, of_hosts, of_nodes };

  std::string_view name;
  void (*cause)(World& world, SimHost& host);
  Kind kind = Kind::of_hosts;
};

std::span<const Fault> all_faults();

// Whether it would change the volume or its owner.
inline bool is_step(const FetchRequest& request) {
  return request.url.contains("/volume?");
}

}  // namespace quorate::volume::simulation
