#include "server/tls/certificate_authority.hpp"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <memory>
#include <span>

#include "base/text/text_file.hpp"
#include "base/util/ascii.hpp"
#include "base/util/hex.hpp"

namespace quorate {
namespace {

constexpr std::chrono::days kAuthorityLifetime{3'650};
constexpr std::size_t kMaxPemBytes = 1024UL * 1024;
constexpr std::size_t kMaxHostBytes = 253;
constexpr std::array<std::string_view, 3> kOwnHosts{"localhost", "127.0.0.1", "::1"};

struct FreeObject {
  void operator()(BIO* stream) const { BIO_free(stream); }
  void operator()(BIGNUM* number) const { BN_free(number); }
  void operator()(EVP_PKEY* key) const { EVP_PKEY_free(key); }
  void operator()(GENERAL_NAMES* names) const { GENERAL_NAMES_free(names); }
  void operator()(X509* certificate) const { X509_free(certificate); }
  void operator()(X509_EXTENSION* extension) const { X509_EXTENSION_free(extension); }
};
template <typename T>
using Owned = std::unique_ptr<T, FreeObject>;

// OpenSSL would otherwise ask on the terminal for the password of an encrypted key.
int no_password(char* /*password*/, int /*size*/, int /*writes*/, void* /*context*/) {
  return -1;
}

// Returns null if the text has no such object.
template <typename T>
Owned<T> from_pem(std::string_view text, T* (*read)(BIO*, T**, pem_password_cb*, void*)) {
  if (text.empty() || text.size() > kMaxPemBytes) return nullptr;
  const Owned<BIO> input(BIO_new_mem_buf(text.data(), static_cast<int>(text.size())));
  Owned<T> object(read(input.get(), nullptr, no_password, nullptr));
  ERR_clear_error();
  return object;
}

template <typename Write, typename... Arguments>
std::string to_pem(Write write, Arguments... arguments) {
  const Owned<BIO> output(BIO_new(BIO_s_mem()));
  write(output.get(), arguments...);
  std::string text(BIO_ctrl_pending(output.get()), '\0');
  BIO_read(output.get(), text.data(), static_cast<int>(text.size()));
  return text;
}

// Returns the SHA-256 of the object's DER.
template <typename T>
std::string sha256_of(const T* object, int (*encode)(const T*, unsigned char**)) {
  unsigned char* bytes = nullptr;
  const int size = std::max(encode(object, &bytes), 0);
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  EVP_Digest(bytes, static_cast<std::size_t>(size), digest.data(), nullptr, EVP_sha256(), nullptr);
  OPENSSL_free(bytes);
  return to_hex(std::string(digest.begin(), digest.end()));
}

std::int64_t unix_time_of(const ASN1_TIME* time) {
  std::tm parts{};
  return ASN1_TIME_to_tm(time, &parts) == 1 ? timegm(&parts) : 0;
}

bool is_ip_address(const std::string& host) {
  std::array<unsigned char, sizeof(in6_addr)> address{};
  return ::inet_pton(AF_INET, host.c_str(), address.data()) == 1 ||
         ::inet_pton(AF_INET6, host.c_str(), address.data()) == 1;
}

// Returns an empty text for other kinds of names.
std::string host_in(const GENERAL_NAME& name) {
  int kind = 0;
  const auto* value = static_cast<const ASN1_STRING*>(GENERAL_NAME_get0_value(&name, &kind));
  if (kind != GEN_DNS && kind != GEN_IPADD) return {};
  const std::span bytes(ASN1_STRING_get0_data(value),
                        static_cast<std::size_t>(ASN1_STRING_length(value)));
  if (kind == GEN_DNS) return {bytes.begin(), bytes.end()};
  if (bytes.size() != sizeof(in_addr) && bytes.size() != sizeof(in6_addr)) return {};
  std::array<char, INET6_ADDRSTRLEN> text{};
  ::inet_ntop(bytes.size() == sizeof(in_addr) ? AF_INET : AF_INET6, bytes.data(), text.data(),
              text.size());
  return text.data();
}

Holder holder_of(X509& certificate) {
  std::array<char, 256> name{};
  X509_NAME_get_text_by_NID(X509_get_subject_name(&certificate), NID_commonName, name.data(),
                            name.size());
  Holder holder{.name = name.data(),
                .is_node = X509_check_purpose(&certificate, X509_PURPOSE_SSL_SERVER, 0) == 1};
  const Owned<GENERAL_NAMES> names(static_cast<GENERAL_NAMES*>(
      X509_get_ext_d2i(&certificate, NID_subject_alt_name, nullptr, nullptr)));
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {
    std::string host = host_in(*sk_GENERAL_NAME_value(names.get(), i));
    if (!host.empty()) holder.hosts.push_back(std::move(host));
  }
  return holder;
}

// Returns such as "DNS:n1,IP:10.0.0.1".
std::string alternative_names(const std::vector<std::string>& hosts) {
  std::vector<std::string> all(kOwnHosts.begin(), kOwnHosts.end());
  for (const std::string& host : hosts) {
    if (std::ranges::find(all, host) == all.end()) all.push_back(host);
  }
  std::string names;
  for (const std::string& host : all)
    names.append(names.empty() ? "" : ",").append(is_ip_address(host) ? "IP:" : "DNS:") += host;
  return names;
}

bool add_extension(X509& certificate, X509& issuer, int kind, const std::string& value) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, &issuer, &certificate, nullptr, nullptr, 0);
  const Owned<X509_EXTENSION> extension(
      X509V3_EXT_conf_nid(nullptr, &context, kind, value.c_str()));
  return extension && X509_add_ext(&certificate, extension.get(), -1) == 1;
}

// Without an issuer, it is its own.
Owned<X509> unsigned_certificate(const std::string& name, EVP_PKEY& key, std::chrono::days lifetime,
                                 const X509* issuer) {
  Owned<X509> certificate(X509_new());
  X509_set_version(certificate.get(), X509_VERSION_3);
  std::array<unsigned char, 16> serial{};
  RAND_bytes(serial.data(), serial.size());
  serial[0] &= 0x7FU;
  const Owned<BIGNUM> number(BN_bin2bn(serial.data(), serial.size(), nullptr));
  BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate.get()));
  X509_gmtime_adj(X509_getm_notBefore(certificate.get()), -kCertificateBackdating.count());
  X509_gmtime_adj(X509_getm_notAfter(certificate.get()), std::chrono::seconds(lifetime).count());
  X509_set_pubkey(certificate.get(), &key);
  X509_NAME* const subject = X509_get_subject_name(certificate.get());
  const std::vector<unsigned char> bytes(name.begin(), name.end());
  X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_UTF8, bytes.data(),
                             static_cast<int>(bytes.size()), -1, 0);
  X509_set_issuer_name(certificate.get(),
                       issuer == nullptr ? subject : X509_get_subject_name(issuer));
  return certificate;
}

std::unexpected<Error> no_public_key() {
  return fail(ErrorCode::malformed_request, "The public key is not in PEM format.");
}

}  // namespace

KeyPair create_key_pair() {
  const Owned<EVP_PKEY> key(EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "prime256v1"));
  return {.private_key =
              to_pem(PEM_write_bio_PrivateKey, key.get(), nullptr, nullptr, 0, nullptr, nullptr),
          .public_key = to_pem(PEM_write_bio_PUBKEY, key.get())};
}

Result<std::string> key_digest(std::string_view public_key) {
  const Owned<EVP_PKEY> key = from_pem(public_key, PEM_read_bio_PUBKEY);
  if (!key) return no_public_key();
  return sha256_of<EVP_PKEY>(key.get(), i2d_PUBKEY);
}

std::string key_digest(const X509& certificate) {
  return sha256_of<EVP_PKEY>(X509_get0_pubkey(&certificate), i2d_PUBKEY);
}

bool is_certifiable_host(std::string_view host) {
  const auto is_allowed = [](char c) {
    return is_letter_or_digit(c) || c == '-' || c == '.' || c == '_' || c == '*';
  };
  if (host.empty() || host.size() > kMaxHostBytes || host.contains('\0')) return false;
  return std::ranges::all_of(host, is_allowed) || is_ip_address(std::string(host));
}

Validity validity_of(const X509& certificate) {
  return {.begin_s = unix_time_of(X509_get0_notBefore(&certificate)),
          .end_s = unix_time_of(X509_get0_notAfter(&certificate))};
}

Result<Certificate> parse_certificate(std::string_view text) {
  const Owned<X509> certificate = from_pem(text, PEM_read_bio_X509);
  if (!certificate || X509_get0_pubkey(certificate.get()) == nullptr)
    return fail(ErrorCode::malformed_request, "The certificate is not in PEM format.");
  return Certificate{
      .text = to_pem(PEM_write_bio_X509, certificate.get()),
      .holder = holder_of(*certificate),
      .public_key = to_pem(PEM_write_bio_PUBKEY, X509_get0_pubkey(certificate.get())),
      .fingerprint = sha256_of<X509>(certificate.get(), i2d_X509),
      .validity = validity_of(*certificate)};
}

Result<Certificate> read_certificate(const std::string& file) {
  const Result<std::string> text = read_text_file(file, kMaxPemBytes);
  if (!text) return fail(text);
  Result<Certificate> certificate = parse_certificate(*text);
  if (!certificate) certificate.error().message.insert(0, file + ": ");
  return certificate;
}

CertificateAuthority CertificateAuthority::create() {
  KeyPair pair = create_key_pair();
  const Owned<EVP_PKEY> key = from_pem(pair.private_key, PEM_read_bio_PrivateKey);
  const Owned<X509> own =
      unsigned_certificate("Quorate authority", *key, kAuthorityLifetime, nullptr);
  add_extension(*own, *own, NID_basic_constraints, "critical,CA:TRUE,pathlen:0");
  add_extension(*own, *own, NID_key_usage, "critical,keyCertSign,cRLSign");
  add_extension(*own, *own, NID_subject_key_identifier, "hash");
  X509_sign(own.get(), key.get(), EVP_sha256());
  return parse(to_pem(PEM_write_bio_X509, own.get()), std::move(pair.private_key)).value();
}

Result<CertificateAuthority> CertificateAuthority::parse(std::string_view certificate,
                                                         std::string key) {
  Result<Certificate> own = parse_certificate(certificate);
  if (!own) return fail(own);
  const Owned<EVP_PKEY> secret = from_pem(key, PEM_read_bio_PrivateKey);
  if (!secret)
    return fail(ErrorCode::malformed_request, "The key is not in PEM format, or has a password.");
  if (to_pem(PEM_write_bio_PUBKEY, secret.get()) != own->public_key)
    return fail(ErrorCode::malformed_request, "The key does not belong to the certificate.");
  return CertificateAuthority(std::move(*own), std::move(key));
}

Result<CertificateAuthority> CertificateAuthority::read(const std::string& certificate_file,
                                                        const std::string& key_file) {
  const Result<Certificate> certificate = read_certificate(certificate_file);
  if (!certificate) return fail(certificate);
  Result<std::string> key = read_text_file(key_file, kMaxPemBytes);
  if (!key) return fail(key);
  Result<CertificateAuthority> authority = parse(certificate->text, std::move(*key));
  if (!authority) {
    authority.error().message.insert(
        0, "Cannot use " + certificate_file + " and " + key_file + " as a CA. ");
  }
  return authority;
}

Result<std::string> CertificateAuthority::issue(const Holder& holder, std::string_view public_key,
                                                std::chrono::days lifetime) const {
  const auto wrong = std::ranges::find_if_not(holder.hosts, is_certifiable_host);
  if (wrong != holder.hosts.end()) {
    return fail(ErrorCode::malformed_request,
                "\"" + *wrong + "\" is neither a host name nor an IP address.");
  }
  const Owned<EVP_PKEY> key = from_pem(public_key, PEM_read_bio_PUBKEY);
  if (!key) return no_public_key();
  const Owned<X509> issuer = from_pem(certificate_.text, PEM_read_bio_X509);
  const Owned<X509> issued = unsigned_certificate(holder.name, *key, lifetime, issuer.get());
  const auto add = [&](int kind, const std::string& value) {
    return add_extension(*issued, *issuer, kind, value);
  };
  // It is left out if the CA has no identifier.
  add(NID_authority_key_identifier, "keyid:always");
  const Owned<EVP_PKEY> secret = from_pem(private_key_, PEM_read_bio_PrivateKey);
  const bool is_signed =
      add(NID_basic_constraints, "critical,CA:FALSE") &&
      add(NID_key_usage, "critical,digitalSignature") &&
      add(NID_ext_key_usage, holder.is_node ? "serverAuth,clientAuth" : "clientAuth") &&
      add(NID_subject_key_identifier, "hash") &&
      (!holder.is_node || add(NID_subject_alt_name, alternative_names(holder.hosts))) &&
      X509_sign(issued.get(), secret.get(), EVP_sha256()) > 0;
  ERR_clear_error();
  if (is_signed) return to_pem(PEM_write_bio_X509, issued.get());
  return fail(ErrorCode::malformed_request,
              "The CA cannot sign a certificate for " + holder.name + ".");
}

bool CertificateAuthority::has_issued(const Certificate& certificate) const {
  const Owned<X509> issued = from_pem(certificate.text, PEM_read_bio_X509);
  const Owned<EVP_PKEY> key = from_pem(certificate_.public_key, PEM_read_bio_PUBKEY);
  const bool is_own = issued && X509_verify(issued.get(), key.get()) == 1;
  ERR_clear_error();
  return is_own;
}

}  // namespace quorate
