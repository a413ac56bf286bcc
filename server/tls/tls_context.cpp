#include "server/tls/tls_context.hpp"

#include <openssl/err.h>
#include <openssl/x509.h>
#include <openssl/x509v3.h>
#include <spdlog/spdlog.h>

#include <array>
#include <cstring>
#include <ctime>
#include <utility>

#include "server/tls/certificate_authority.hpp"

namespace quorate {
namespace {

constexpr std::chrono::seconds kCheckInterval{1};

// What browsers and libraries of the last ten years can do, with forward secrecy. TLS 1.3 has
// ciphers of its own, which are all like that.
constexpr const char* kCiphers = "ECDHE+AESGCM:ECDHE+CHACHA20";
// With the others, a handshake takes ten times as long, so a few hundred of them per second would
// keep everybody else out.
constexpr const char* kGroups = "X25519:P-256";

std::unexpected<Error> unusable(const std::string& file) {
  return fail(ErrorCode::malformed_request, "The file " + file + " cannot be used: " + tls_error() +
                                                ". Certificate and key must be PEM files that "
                                                "belong together, and that this user may read.");
}

std::int64_t end_of(const X509* certificate) {
  return certificate == nullptr ? 0 : validity_of(*certificate).end_s;
}

std::string name_of(const X509* certificate) {
  if (certificate == nullptr) return {};
  std::array<char, 256> name{};
  const int size = X509_NAME_get_text_by_NID(X509_get_subject_name(certificate), NID_commonName,
                                             name.data(), name.size());
  return size > 0 ? std::string(name.data(), static_cast<std::size_t>(size)) : std::string();
}

Result<void> check_expiry_of(const SSL_CTX* context, const std::string& file) {
  if (end_of(SSL_CTX_get0_certificate(context)) >= std::time(nullptr)) return {};
  return fail(
      ErrorCode::malformed_request,
      "The certificate " + file +
          " has expired. Renew it (see quorate certs --help); the server needs no restart.");
}

}  // namespace

std::string tls_error() {
  const unsigned long code = ERR_get_error();
  ERR_clear_error();
  if (code == 0) return "the connection ended";
  if (ERR_SYSTEM_ERROR(code)) return std::strerror(ERR_GET_REASON(code));
  const char* reason = ERR_reason_error_string(code);
  return reason == nullptr ? "error " + std::to_string(code) : reason;
}

std::string handshake_error(const SSL* connection) {
  const long verdict = SSL_get_verify_result(connection);
  if (verdict == X509_V_OK) return tls_error();
  return tls_error() + ": " + X509_verify_cert_error_string(verdict);
}

std::string certified_name(const SSL* connection) {
  return name_of(SSL_get0_peer_certificate(connection));
}

std::string certified_key(const SSL* connection) {
  return key_digest(*SSL_get0_peer_certificate(connection));
}

std::int64_t certificate_begin_s(const SSL* connection) {
  return validity_of(*SSL_get0_peer_certificate(connection)).begin_s;
}

std::int64_t certificate_end_s(const SSL* connection) {
  return end_of(SSL_get0_peer_certificate(connection));
}

std::int64_t certificate_end_s(const std::string& file) {
  const std::unique_ptr<BIO, decltype(&BIO_free)> input(BIO_new_file(file.c_str(), "r"), BIO_free);
  const std::unique_ptr<X509, decltype(&X509_free)> certificate(
      input ? PEM_read_bio_X509(input.get(), nullptr, nullptr, nullptr) : nullptr, X509_free);
  ERR_clear_error();
  return end_of(certificate.get());
}

bool is_server_certificate(const SSL* connection) {
  X509* const certificate = SSL_get0_peer_certificate(connection);
  return certificate != nullptr && X509_check_purpose(certificate, X509_PURPOSE_SSL_SERVER, 0) == 1;
}

Result<std::unique_ptr<TlsContext>> TlsContext::open(TlsFiles files, Peer peer) {
  std::unique_ptr<TlsContext> tls(new TlsContext(std::move(files), peer));
  tls->loaded_ = tls->changes();
  auto context = tls->load();
  if (!context) return fail(context);
  tls->context_ = std::move(*context);
  if (auto valid = tls->check_expiry(); !valid) spdlog::error("{}", valid.error().message);
  return tls;
}

Result<void> TlsContext::check_expiry() {
  const std::lock_guard lock(mutex_);
  return check_expiry_of(context_.get(), files_.certificate);
}

Result<void> TlsContext::check_server() {
  const std::lock_guard lock(mutex_);
  X509* const certificate = SSL_CTX_get0_certificate(context_.get());
  if (X509_check_purpose(certificate, X509_PURPOSE_SSL_SERVER, 0) == 1) return {};
  return fail(ErrorCode::malformed_request, "Clients will refuse the certificate " +
                                                files_.certificate +
                                                ": it is not for servers. Check --tls-cert.");
}

Result<void> TlsContext::check_node(const std::string& node) {
  const std::lock_guard lock(mutex_);
  X509* const certificate = SSL_CTX_get0_certificate(context_.get());
  const auto wrong = [&](const std::string& why) {
    return fail(ErrorCode::malformed_request,
                "The other nodes will refuse the certificate " + files_.certificate + why);
  };
  if (const std::string name = name_of(certificate); name != node)
    return wrong(": it is that of " + name + ", not of " + node + ". Check --peer-cert.");
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get0_chain_certs(context_.get(), &chain);
  const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(X509_STORE_CTX_new(),
                                                                              X509_STORE_CTX_free);
  const auto is_valid_for = [&](int purpose) {
    X509_STORE_CTX_cleanup(check.get());
    X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context_.get()), certificate, chain);
    X509_STORE_CTX_set_purpose(check.get(), purpose);
    // check_expiry() says that more clearly.
    X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_NO_CHECK_TIME);
    return X509_verify_cert(check.get()) == 1;
  };
  // A node both accepts connections and opens them.
  if (is_valid_for(X509_PURPOSE_SSL_SERVER) && is_valid_for(X509_PURPOSE_SSL_CLIENT)) return {};
  ERR_clear_error();
  return wrong(" if they trust " + files_.authorities + ": " +
               X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get())) +
               ". Check --peer-cert and --peer-ca.");
}

Result<TlsContext::ContextPtr> TlsContext::load() const {
  ERR_clear_error();
  ContextPtr context(SSL_CTX_new(TLS_method()), FreeSsl());
  SSL_CTX* const raw = context.get();
  SSL_CTX_set_min_proto_version(raw, TLS1_2_VERSION);
  SSL_CTX_set_cipher_list(raw, kCiphers);
  SSL_CTX_set1_groups_list(raw, kGroups);
  SSL_CTX_set_options(raw, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION |
                               SSL_OP_CIPHER_SERVER_PREFERENCE | SSL_OP_PRIORITIZE_CHACHA);
  SSL_CTX_set_mode(raw, SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER |
                            SSL_MODE_RELEASE_BUFFERS);
  // Takes a record's head and its content from the socket in one call instead of two.
  SSL_CTX_set_read_ahead(raw, 1);
  if (SSL_CTX_use_certificate_chain_file(raw, files_.certificate.c_str()) != 1)
    return unusable(files_.certificate);
  if (SSL_CTX_use_PrivateKey_file(raw, files_.key.c_str(), SSL_FILETYPE_PEM) != 1 ||
      SSL_CTX_check_private_key(raw) != 1)
    return unusable(files_.key);
  if (peer_ == Peer::offered && files_.authorities.empty()) return context;
  if (SSL_CTX_load_verify_locations(raw, files_.authorities.c_str(), nullptr) != 1)
    return unusable(files_.authorities);
  SSL_CTX_set_client_CA_list(raw, SSL_load_client_CA_file(files_.authorities.c_str()));
  SSL_CTX_set_verify(
      raw,
      peer_ == Peer::offered ? SSL_VERIFY_PEER : SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
      nullptr);
  // Sessions are bound to their use, which certificates make necessary.
  constexpr std::string_view kSession = "quorate";
  SSL_CTX_set_session_id_context(raw, reinterpret_cast<const unsigned char*>(kSession.data()),
                                 kSession.size());
  return context;
}

TlsContext::Changes TlsContext::changes() const {
  Changes changes;
  for (const std::string* file : {&files_.certificate, &files_.key, &files_.authorities}) {
    std::error_code missing;
    changes.push_back(std::filesystem::last_write_time(*file, missing));
  }
  return changes;
}

SslPtr TlsContext::connection(int socket) {
  const std::lock_guard lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  if (now - checked_ >= kCheckInterval) {
    checked_ = now;
    if (Changes current = changes(); current != loaded_) {
      // Renewed files may be written one after the other, so this is tried again.
      auto context = load();
      const Result<void> usable =
          context ? check_expiry_of(context->get(), files_.certificate) : fail(context);
      if (usable) {
        context_ = std::move(*context);
        loaded_ = std::move(current);
        spdlog::info("the certificate {} was renewed", files_.certificate);
      } else {
        spdlog::warn("the former certificate stays in use: {}", usable.error().message);
      }
    }
    const Result<void> valid = check_expiry_of(context_.get(), files_.certificate);
    if (!std::exchange(has_expired_, !valid) && !valid) spdlog::error("{}", valid.error().message);
  }
  SslPtr connection(SSL_new(context_.get()));
  SSL_set_fd(connection.get(), socket);
  return connection;
}

}  // namespace quorate
