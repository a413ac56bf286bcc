#include "core/catalog/catalog_file.hpp"

#include "base/files/file.hpp"
#include "base/util/digest.hpp"
#include "core/wire/wire_fields.hpp"

namespace quorate {
namespace {

constexpr std::string_view kCatalogMagic = "Quorate catalog\n";

}  // namespace

Result<std::optional<StoredCatalog>> read_catalog_file(Disk& disk,
                                                       const std::filesystem::path& file) {
  const std::optional<std::uint64_t> size = disk.size_of(file);
  if (!size) return std::nullopt;
  const auto opened = disk.open(file, Disk::Access::read);
  if (!opened) return fail(opened);
  std::string bytes;
  if (auto read = (*opened)->read(0, *size, bytes); !read) return fail(read);

  const auto damaged = fail(ErrorCode::corrupt, "The file " + file.string() + " is damaged.");
  if (!bytes.starts_with(kCatalogMagic)) return damaged;
  Decoder outer(std::string_view(bytes).substr(kCatalogMagic.size()));
  const auto checksum = outer.get<std::uint64_t>();
  const std::string_view body = outer.get_view();
  if (outer.failed() || digest_of(body).low != checksum) return damaged;

  StoredCatalog stored;
  std::string encoded;
  std::vector<DatabaseId> lacking;
  Decoder in(body);
  wire::Reader reader(in);
  reader(stored.cluster_id, stored.instance, encoded, lacking);
  auto catalog = Catalog::decode(encoded);
  if (!catalog) return fail(catalog);
  stored.catalog = std::move(*catalog);
  stored.lacking.insert(lacking.begin(), lacking.end());
  return stored;
}

Result<void> write_catalog_file(Disk& disk, const std::filesystem::path& file,
                                const StoredCatalog& stored) {
  Encoder inner;
  wire::Writer writer(inner);
  writer(stored.cluster_id, stored.instance, stored.catalog.encode(),
         std::vector(stored.lacking.begin(), stored.lacking.end()));
  const std::string body = inner.take();
  Encoder outer;
  outer.put(digest_of(body).low);
  outer.put(std::string_view(body));

  const std::filesystem::path partial = with_suffix(file, ".partial");
  const auto opened = disk.open(partial, Disk::Access::start_over);
  if (!opened) return fail(opened);
  Result<void> done = (*opened)->write(0, std::string(kCatalogMagic) + outer.take());
  if (done) done = (*opened)->sync();
  if (done) done = disk.rename(partial, file);
  if (done) return disk.sync_directory(directory_of(file));
  [[maybe_unused]] const Result<void> removed = disk.remove(partial);
  return done;
}

}  // namespace quorate
