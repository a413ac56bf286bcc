// Decodes any bytes as users and tokens, or as the catalog of databases. The first byte says as
// what: see RecordForm. They must be refused as corrupt, or survive being encoded and decoded
// again.
#include <cstdint>
#include <cstdlib>

#include "base/data/bytes.hpp"
#include "base/util/digest.hpp"
#include "core/catalog/catalog_file.hpp"
#include "core/cluster/accounts.hpp"
#include "tests/fuzz/record_form.hpp"
#include "tests/sim/sim_disk.hpp"

namespace quorate {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

template <typename T>
bool is_accepted(const Result<T>& decoded) {
  require(decoded || decoded.error().code == ErrorCode::corrupt);
  return decoded.has_value();
}

void check_accounts(std::string_view bytes) {
  const auto accounts = decode_accounts_change(bytes);
  if (is_accepted(accounts))
    require(decode_accounts_change(encode(*accounts)).value() == *accounts);
}

void check_catalog_change(std::string_view bytes) {
  const Result<CatalogChange> change = decode_catalog_change(bytes);
  if (!is_accepted(change)) return;
  const std::string encoded = encode(*change);
  require(encode(decode_catalog_change(encoded).value()) == encoded);
}

void check_catalog(const Result<Catalog>& catalog) {
  if (!is_accepted(catalog)) return;
  const std::string encoded = catalog->encode();
  require(Catalog::decode(encoded).value().encode() == encoded);
  require(catalog->page({.limit = 2}).databases.size() <= 2);
}

void check_catalog_file(std::string_view bytes) {
  sim::Random random(1);
  sim::SimDisk disk(random);
  const auto file = disk.open("node/catalog", Disk::Access::start_over);
  require(file && (bytes.empty() || (*file)->write(0, bytes)));
  const auto stored = read_catalog_file(disk, "node/catalog");
  if (is_accepted(stored)) check_catalog(stored->value().catalog);
}

std::string catalog_file_with(std::string_view body) {
  Encoder out;
  out.put(digest_of(body).low);
  out.put(body);
  return std::string(kCatalogFileStart) + out.take();
}

void check_record(RecordForm form, std::string_view bytes) {
  switch (form) {
    case RecordForm::catalog_change: return check_catalog_change(bytes);
    case RecordForm::catalog: return check_catalog(Catalog::decode(bytes));
    case RecordForm::catalog_file: return check_catalog_file(bytes);
    case RecordForm::catalog_file_body: return check_catalog_file(catalog_file_with(bytes));
    default: return check_accounts(bytes);
  }
}

}  // namespace
}  // namespace quorate

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer calls it by this name.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  if (size != 0) quorate::check_record(static_cast<quorate::RecordForm>(*data), input.substr(1));
  return 0;
}
