// Encrypts and authenticates the files of a backup (libsodium, XChaCha20-Poly1305). Each file has a
// random nonce and is bound to its path, so that none can take the place of another.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>

#include "base/util/error.hpp"

namespace quorate {

class BackupKey {
 public:
  static constexpr std::size_t kFingerprintDigits = 16;

  // Reads a file with 64 hexadecimal digits. Blocks. Errors: io_error, malformed_request.
  static Result<BackupKey> read(const std::string& file);

  const std::string& file() const { return file_; }
  // Tells keys apart, and is no secret.
  const std::string& fingerprint() const { return fingerprint_; }

  std::string seal(std::string_view bytes, std::string_view path) const;
  // Returns nullopt unless seal() made these bytes, with this key and this path.
  std::optional<std::string> unseal(std::string_view sealed, std::string_view path) const;

 private:
  std::string file_;
  std::string fingerprint_;
  std::array<unsigned char, 32> key_{};
};

}  // namespace quorate
