#include "base/http/system_ca_file.hpp"

#include <unistd.h>

#include <array>

namespace quorate {
namespace {

constexpr const char* kDebianCaFile = "/etc/ssl/certs/ca-certificates.crt";
constexpr std::array kOtherCaFiles = {
    // Fedora and Red Hat.
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "/etc/pki/tls/certs/ca-bundle.crt",
    // SUSE.
    "/etc/ssl/ca-bundle.pem",
    // Alpine and Arch.
    "/etc/ssl/cert.pem",
};

const char* find_system_ca_file() {
  if (::access(kDebianCaFile, F_OK) == 0) return nullptr;
  for (const char* const path : kOtherCaFiles) {
    if (::access(path, F_OK) == 0) return path;
  }
  return nullptr;
}

}  // namespace

const char* system_ca_file() {
  static const char* const file = find_system_ca_file();
  return file;
}

}  // namespace quorate
