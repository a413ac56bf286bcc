// Renews a node's certificates with the CA's key, on a thread of its own. A certificate keeps its
// key, so the other nodes still know it. TlsContext notices the new file.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "server/tls/certificate_authority.hpp"

namespace quorate {

// Of the certificates that renew themselves.
inline constexpr std::chrono::days kNodeCertificateLifetime{90};

class CertificateRenewer {
 public:
  // Renews each of the files when a third of its lifetime is left, if it is not valid yet, or if it
  // lacks one of the hosts. It leaves those of other CAs alone. What is due now is renewed before
  // this returns. Failures are logged, and retried. `authority` must outlive it.
  CertificateRenewer(const CertificateAuthority& authority, std::set<std::string> files,
                     std::vector<std::string> hosts);

 private:
  // Both return the time until the next look.
  std::chrono::seconds renew_all() const;
  Result<std::chrono::seconds> renew_if_due(const std::string& file) const;

  const CertificateAuthority* authority_;
  std::set<std::string> files_;
  std::vector<std::string> hosts_;
  std::jthread thread_;
};

}  // namespace quorate
