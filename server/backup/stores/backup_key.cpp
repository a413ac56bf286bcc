#include "server/backup/stores/backup_key.hpp"

#include <sodium.h>

#include <stdexcept>

#include "base/text/text_file.hpp"
#include "base/util/hex.hpp"

namespace quorate {
namespace {

constexpr std::size_t kMostKeyFileBytes = 1024;
// A sealed file is this letter, the nonce, and the ciphertext with its tag.
constexpr char kSealedMark = 'e';
constexpr std::size_t kSealedHeadBytes = 1 + crypto_aead_xchacha20poly1305_ietf_NPUBBYTES;
constexpr std::size_t kSealBytes = kSealedHeadBytes + crypto_aead_xchacha20poly1305_ietf_ABYTES;
// What is derived from the key in the file.
constexpr const char* kKeyContext = "qbackups";
constexpr std::uint64_t kCipherSubkey = 1;
constexpr std::uint64_t kFingerprintSubkey = 2;

const unsigned char* octets_of(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

unsigned char* octets_in(std::string& bytes) {
  return reinterpret_cast<unsigned char*>(bytes.data());
}

}  // namespace

Result<BackupKey> BackupKey::read(const std::string& file) {
  if (sodium_init() < 0) throw std::runtime_error("libsodium cannot be used on this machine");
  const Result<std::string> text = read_text_file(file, kMostKeyFileBytes);
  if (!text && text.error().code != ErrorCode::limit_exceeded) {
    const bool is_malformed = text.error().code == ErrorCode::malformed_request;
    return fail(is_malformed ? ErrorCode::malformed_request : ErrorCode::io_error,
                "--backup-key-file: " + text.error().message);
  }
  std::array<unsigned char, crypto_kdf_KEYBYTES> given{};
  std::size_t size = 0;
  if (!text ||
      sodium_hex2bin(given.data(), given.size(), text->data(), text->size(), " \t\r\n", &size,
                     nullptr) != 0 ||
      size != given.size()) {
    return fail(ErrorCode::malformed_request,
                "--backup-key-file: " + file +
                    " must hold 64 hexadecimal digits, as `openssl rand -hex 32` prints them.");
  }
  BackupKey key;
  key.file_ = file;
  crypto_kdf_derive_from_key(key.key_.data(), key.key_.size(), kCipherSubkey, kKeyContext,
                             given.data());
  std::array<unsigned char, crypto_kdf_BYTES_MIN> print{};
  crypto_kdf_derive_from_key(print.data(), print.size(), kFingerprintSubkey, kKeyContext,
                             given.data());
  key.fingerprint_ = to_hex({reinterpret_cast<const char*>(print.data()), kFingerprintDigits / 2});
  return key;
}

std::string BackupKey::seal(std::string_view bytes, std::string_view path) const {
  std::string sealed(kSealBytes + bytes.size(), kSealedMark);
  unsigned char* const nonce = octets_in(sealed) + 1;
  randombytes_buf(nonce, kSealedHeadBytes - 1);
  crypto_aead_xchacha20poly1305_ietf_encrypt(octets_in(sealed) + kSealedHeadBytes, nullptr,
                                             octets_of(bytes), bytes.size(), octets_of(path),
                                             path.size(), nullptr, nonce, key_.data());
  return sealed;
}

std::optional<std::string> BackupKey::unseal(std::string_view sealed, std::string_view path) const {
  if (sealed.size() < kSealBytes || sealed.front() != kSealedMark) return std::nullopt;
  std::string bytes(sealed.size() - kSealBytes, '\0');
  const std::string_view cipher = sealed.substr(kSealedHeadBytes);
  if (crypto_aead_xchacha20poly1305_ietf_decrypt(
          octets_in(bytes), nullptr, nullptr, octets_of(cipher), cipher.size(), octets_of(path),
          path.size(), octets_of(sealed) + 1, key_.data()) != 0)
    return std::nullopt;
  return bytes;
}

}  // namespace quorate
