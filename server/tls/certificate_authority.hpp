// Creates keys, and issues and reads X.509 certificates (OpenSSL). Everything is passed as PEM.
// Thread-safe. Errors are malformed_request unless noted otherwise.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/util/error.hpp"

struct x509_st;

namespace quorate {

// How long before it is issued a certificate becomes valid. Clocks of other machines may be behind.
inline constexpr std::chrono::seconds kCertificateBackdating = std::chrono::days(1);

struct Holder {
  // The node's id or the user's name: the common name in the certificate.
  std::string name;
  // Host names and IP addresses at which it is reached. This machine's own are always included.
  std::vector<std::string> hosts = {};
  bool is_node = true;
};

struct KeyPair {
  std::string private_key;
  std::string public_key;
};

KeyPair create_key_pair();

// Returns the SHA-256 of a public key, in hexadecimal digits. It stays the same when a certificate
// is renewed.
Result<std::string> key_digest(std::string_view public_key);
std::string key_digest(const x509_st& certificate);

// Whether a certificate can name it: an IP address or a host name.
bool is_certifiable_host(std::string_view host);

// Unix times.
struct Validity {
  std::int64_t begin_s = 0;
  std::int64_t end_s = 0;
};

Validity validity_of(const x509_st& certificate);

struct Certificate {
  // Without anything that followed it.
  std::string text;
  Holder holder;
  std::string public_key;
  // SHA-256 of the whole certificate, in hexadecimal digits.
  std::string fingerprint;
  Validity validity;
};

// Reads the first certificate in the text.
Result<Certificate> parse_certificate(std::string_view text);
// Errors: also not_found, io_error.
Result<Certificate> read_certificate(const std::string& file);

class CertificateAuthority {
 public:
  static CertificateAuthority create();
  // Checks that the key belongs to the first certificate in the text.
  static Result<CertificateAuthority> parse(std::string_view certificate, std::string key);
  // Errors: also not_found, io_error.
  static Result<CertificateAuthority> read(const std::string& certificate_file,
                                           const std::string& key_file);

  const Certificate& certificate() const { return certificate_; }
  const std::string& private_key() const { return private_key_; }

  Result<std::string> issue(const Holder& holder, std::string_view public_key,
                            std::chrono::days lifetime) const;
  bool has_issued(const Certificate& certificate) const;

 private:
  CertificateAuthority(Certificate certificate, std::string private_key)
      : certificate_(std::move(certificate)), private_key_(std::move(private_key)) {}

  Certificate certificate_;
  std::string private_key_;
};

}  // namespace quorate
