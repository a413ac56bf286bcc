#include "server/backup/format/manifest_content.hpp"

#include "base/data/bytes.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kManifestVersion = 1;

}  // namespace

std::map<DatabaseId, DatabaseRecord> all_databases(const Catalog& catalog) {
  std::map<DatabaseId, DatabaseRecord> all = catalog.records();
  all[kMainDatabase].info.name = kMainName;
  return all;
}

std::string encode(const ManifestContent& content) {
  Encoder out;
  out.put(kManifestVersion);
  out.put(std::string_view(content.catalog.encode()));
  for (const auto& [id, snapshot] : content.snapshots) {
    for (const std::uint64_t field :
         {id, snapshot.index, static_cast<std::uint64_t>(snapshot.time_ms), snapshot.parts,
          snapshot.digest.high, snapshot.digest.low})
      out.put(field);
  }
  return out.take();
}

Result<ManifestContent> read_manifest(BackupStore& store, const BackupCatalog& files,
                                      const BackupManifest& manifest) {
  if (!manifest.is_stored) return ManifestContent{.catalog = Catalog({.index = manifest.index})};
  const Result<std::string> bytes = read_file(store, files, name_of(manifest));
  if (!bytes) return fail(bytes);
  Decoder in(*bytes);
  const auto unreadable = [&] {
    return fail(ErrorCode::corrupt,
                "The file " + name_of(manifest) + " is not of this release of Quorate.");
  };
  if (in.get<std::uint8_t>() != kManifestVersion) return unreadable();
  Result<Catalog> catalog = Catalog::decode(in.get_view());
  if (!catalog) return unreadable();
  ManifestContent content{.catalog = std::move(*catalog)};
  while (!in.at_end() && !in.failed()) {
    const auto id = in.get<DatabaseId>();
    content.snapshots[id] = {
        .index = in.get<Index>(),
        .time_ms = in.get<std::int64_t>(),
        .parts = in.get<std::uint64_t>(),
        .digest = {.high = in.get<std::uint64_t>(), .low = in.get<std::uint64_t>()},
        .database = id};
  }
  if (in.failed()) return unreadable();
  return content;
}

}  // namespace quorate
