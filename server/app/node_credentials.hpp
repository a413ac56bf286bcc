// Owns what a process has for the certificates of nodes: the gate for its peers and, with --ca-key,
// the CA and the thread that renews its own certificates.
#pragma once

#include <memory>
#include <optional>

#include "config/serve_config.hpp"
#include "server/joining/node_gate.hpp"
#include "server/tls/certificate_renewer.hpp"

namespace quorate {

class NodeCredentials {
 public:
  // Renews what is due, so it must precede the use of the certificates. Errors: see
  // CertificateAuthority::read().
  static Result<std::unique_ptr<NodeCredentials>> open(const ServeConfig& config);

  // Null without --ca-key.
  const CertificateAuthority* authority() const { return authority_ ? &*authority_ : nullptr; }
  // Null without TLS between the nodes.
  NodeGate* gate() { return gate_ ? &*gate_ : nullptr; }

 private:
  std::optional<NodeGate> gate_;
  std::optional<CertificateAuthority> authority_;
  std::optional<CertificateRenewer> renewer_;
};

}  // namespace quorate
