// What `quorate run --compose` is asked to do, besides the options of any host.
#pragma once

#include <set>

#include "clients/volume/host/host_options.hpp"

namespace quorate::volume {

struct ComposeOptions {
  // The user accepts that they are lost at a takeover.
  bool discards_anonymous_volumes = false;
  // See accepted_outside.hpp.
  std::set<std::string> accepted_outside = {};
  // This process only sets up the host, which then has none of its variables.
  bool is_for_service = false;
};

inline std::unexpected<Error> refuse_anonymous_volume(const std::string& service,
                                                      const std::string& path) {
  return fail(ErrorCode::precondition_failed,
              "The service " + service + " has an anonymous volume at " + path +
                  ", which a takeover would lose. Mount a named volume there, copy the files to "
                  "it, and remove the container. Or add --discard-anonymous-volumes on each host.");
}

}  // namespace quorate::volume
