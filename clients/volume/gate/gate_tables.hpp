// The rules that send the packets of containers to a queue. Decision 0048 has the reasons.
//
// All that enters a bridge through a port is queued, until the port is known to be foreign. So a
// new interface sends nothing unheld.
//
// Threads: one at a time. Errors: io_error.
#pragma once

#include <map>
#include <set>

#include "clients/volume/gate/holding_rules.hpp"
#include "clients/volume/gate/network_links.hpp"

namespace quorate::volume {

struct PortRoles {
  // Their packets pass.
  Ports foreign = {};
  // Those of the volume's containers, each with the MAC address of its other end.
  std::map<int, std::string> own = {};
  // Own ones whose containers have no other output. Packets to them pass.
  Ports sealed = {};
};

class GateTables {
 public:
  // They are empty at first. Fails while others have this number, so no queue ever gets the packets
  // of an earlier ownership.
  static Result<GateTables> reserve(std::uint16_t queue);

  Result<void> add_rules(QueueDialect dialect);
  Result<void> assign(const PortRoles& roles);
  // The tables last until it is closed in every process.
  int descriptor() const { return kernel_.descriptor(); }

 private:
  struct Element {
    int family = 0;
    std::string set;
    std::string key;

    auto operator<=>(const Element&) const = default;
  };

  GateTables(NetlinkSocket kernel, std::uint16_t queue)
      : kernel_(std::move(kernel)), queue_(queue) {}
  std::string name() const { return name_of_gate_tables(queue_); }

  NetlinkSocket kernel_;
  std::uint16_t queue_;
  std::set<Element> elements_;
};

}  // namespace quorate::volume
