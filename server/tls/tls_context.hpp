// Certificates for connections with TLS (OpenSSL). The files are read again when they change, so
// that a certificate can be renewed without a restart. Thread-safe.
#pragma once

#include <openssl/ssl.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "base/util/error.hpp"

namespace quorate {

struct TlsFiles {
  // The certificate, followed by those between it and the authority, and its private key. PEM.
  std::string certificate;
  std::string key;
  // Certificates of the authorities that the other side may be certified by. Empty: the other side
  // needs no certificate.
  std::string authorities = {};
};

struct FreeSsl {
  void operator()(SSL* connection) const { SSL_free(connection); }
  void operator()(SSL_CTX* context) const { SSL_CTX_free(context); }
};
using SslPtr = std::unique_ptr<SSL, FreeSsl>;

class TlsContext {
 public:
  // What the other side must have. `offered`: a certificate counts if there is one.
  enum class Peer { offered, needs_certificate };

  // Errors: malformed_request (a file cannot be used), with the reason.
  static Result<std::unique_ptr<TlsContext>> open(TlsFiles files, Peer peer);

  // Error: malformed_request, if the certificate in use has expired.
  Result<void> check_expiry();

  // Error: malformed_request, if the certificate in use is not for servers.
  Result<void> check_server();
  // Checks that nodes with the same authorities accept the certificate in use as that of this node.
  // Error: malformed_request, with the reason.
  Result<void> check_node(const std::string& node);

  // Prepares a connection on this socket, which must not block.
  SslPtr connection(int socket);

 private:
  using ContextPtr = std::shared_ptr<SSL_CTX>;
  using Changes = std::vector<std::filesystem::file_time_type>;

  TlsContext(TlsFiles files, Peer peer) : files_(std::move(files)), peer_(peer) {}
  Result<ContextPtr> load() const;
  Changes changes() const;

  const TlsFiles files_;
  const Peer peer_;
  std::mutex mutex_;
  // Guarded by mutex_, like everything below.
  ContextPtr context_;
  // When the files had last been changed when they were last read.
  Changes loaded_;
  std::chrono::steady_clock::time_point checked_;
  bool has_expired_ = false;
};

// Returns the common name in the certificate that the other side has shown, or an empty string.
std::string certified_name(const SSL* connection);

// Returns the key_digest() of that certificate, and the Unix time from which it is valid. There
// must be one.
std::string certified_key(const SSL* connection);
std::int64_t certificate_begin_s(const SSL* connection);

// Returns the Unix time at which that certificate expires; 0 if there is none.
std::int64_t certificate_end_s(const SSL* connection);

// The same for the first certificate in a file.
std::int64_t certificate_end_s(const std::string& file);

// Whether that certificate is for servers: nodes have such ones, and users do not.
bool is_server_certificate(const SSL* connection);

// Returns the reason why the last operation on this thread failed, and forgets it.
std::string tls_error();
// The same for a handshake, with what is wrong with the other side's certificate.
std::string handshake_error(const SSL* connection);

}  // namespace quorate
