#include "server/tls/certificate_renewer.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <ctime>

#include "base/files/small_files.hpp"
#include "base/util/waiting.hpp"

namespace quorate {
namespace {

// The clock may jump, and somebody may replace a file.
constexpr std::chrono::seconds kLongestRenewalPause{5};
// Each failure is logged.
constexpr std::chrono::seconds kFailedRenewalPause = std::chrono::minutes(10);

}  // namespace

CertificateRenewer::CertificateRenewer(const CertificateAuthority& authority,
                                       std::set<std::string> files, std::vector<std::string> hosts)
    : authority_(&authority), files_(std::move(files)), hosts_(std::move(hosts)) {
  thread_ = std::jthread([this, pause = renew_all()](const std::stop_token& stop) mutable {
    while (sleep_unless_stopped(stop, pause)) pause = renew_all();
  });
}

std::chrono::seconds CertificateRenewer::renew_all() const {
  std::chrono::seconds pause = kLongestRenewalPause;
  bool has_failed = false;
  for (const std::string& file : files_) {
    if (const Result<std::chrono::seconds> next = renew_if_due(file)) {
      pause = std::min(pause, *next);
    } else {
      spdlog::error("cannot renew the certificate {}: {}", file, next.error().message);
      has_failed = true;
    }
  }
  return has_failed ? kFailedRenewalPause : pause;
}

Result<std::chrono::seconds> CertificateRenewer::renew_if_due(const std::string& file) const {
  Result<Certificate> former = read_certificate(file);
  if (!former) return fail(former);
  if (!authority_->has_issued(*former)) return kLongestRenewalPause;
  std::vector<std::string>& hosts = former->holder.hosts;
  const std::size_t known = hosts.size();
  for (const std::string& host : hosts_) {
    if (std::ranges::find(hosts, host) == hosts.end()) hosts.push_back(host);
  }
  const auto [begin_s, end_s] = former->validity;
  const std::int64_t due_s = end_s - ((end_s - begin_s) / 3);
  const std::int64_t now_s = std::time(nullptr);
  const std::chrono::seconds left(due_s - now_s);
  // It was issued while the clock was ahead. If not even the CA is valid yet, no certificate would
  // help, and the clock may be behind now.
  const bool is_early = now_s < begin_s && now_s >= authority_->certificate().validity.begin_s;
  if (left.count() > 0 && !is_early && hosts.size() == known) return left;
  const Result<std::string> renewed =
      authority_->issue(former->holder, former->public_key, kNodeCertificateLifetime);
  if (!renewed) return fail(renewed);
  if (auto written = replace_small_file(file, *renewed); !written) return fail(written);
  spdlog::info("issued the certificate {} for another {} days", file,
               kNodeCertificateLifetime.count());
  return kLongestRenewalPause;
}

}  // namespace quorate
