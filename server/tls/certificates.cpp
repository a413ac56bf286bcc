#include "server/tls/certificates.hpp"

#include "base/files/durable_directories.hpp"
#include "base/files/small_files.hpp"

namespace quorate {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::days kHolderLifetime{824};

Result<void> save(const fs::path& directory, const std::string& name, const std::string& key,
                  const std::string& certificate, std::vector<fs::path>& written) {
  for (const auto& [suffix, text] : {std::pair(".key", key), std::pair(".crt", certificate)}) {
    const fs::path file = directory / (name + suffix);
    if (auto done = write_new_file(file, text); !done) return done;
    written.push_back(file);
  }
  return {};
}

}  // namespace

Result<std::vector<fs::path>> create_certificates(const fs::path& directory,
                                                  const std::vector<Holder>& holders) {
  const std::error_code error = create_durable_directories(directory);
  if (error) return fail(ErrorCode::io_error, directory.string() + ": " + error.message() + ".");
  std::vector<fs::path> written;
  if (!fs::exists(directory / "ca.crt")) {
    const CertificateAuthority own = CertificateAuthority::create();
    if (auto saved = save(directory, "ca", own.private_key(), own.certificate().text, written);
        !saved)
      return fail(saved);
  }
  const auto authority = CertificateAuthority::read(directory / "ca.crt", directory / "ca.key");
  if (!authority) return fail(authority);
  for (const Holder& holder : holders) {
    if (fs::exists(directory / (holder.name + ".crt"))) continue;
    if (const fs::path key = directory / (holder.name + ".key"); fs::exists(key))
      return fail(ErrorCode::io_error, "There is a key without a certificate: delete " +
                                           key.string() + ", and try again.");
    const KeyPair pair = create_key_pair();
    const Result<std::string> issued = authority->issue(holder, pair.public_key, kHolderLifetime);
    if (!issued) return fail(issued);
    if (auto saved = save(directory, holder.name, pair.private_key, *issued, written); !saved)
      return fail(saved);
  }
  return written;
}

}  // namespace quorate
