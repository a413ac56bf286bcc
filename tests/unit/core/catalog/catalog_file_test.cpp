#include "core/catalog/catalog_file.hpp"

#include <doctest/doctest.h>

#include "tests/sim/sim_disk.hpp"

namespace quorate {
namespace {

constexpr const char* kCatalogPath = "catalog";

// Takes several sectors.
StoredCatalog stored_catalog_of(DatabaseId databases) {
  StoredCatalog stored{.cluster_id = "c", .instance = 5, .lacking = {1, databases}};
  for (DatabaseId id = 1; id <= databases; ++id) {
    const CatalogChange change{.id = id, .name = "tenant-" + std::to_string(id)};
    REQUIRE(stored.catalog.apply({.index = id,
                                  .term = 1,
                                  .kind = EntryKind::catalog,
                                  .payload = std::make_shared<const std::string>(encode(change)),
                                  .database = id}));
  }
  return stored;
}

bool has_catalog(Disk& disk, const StoredCatalog& expected) {
  const auto found = read_catalog_file(disk, kCatalogPath);
  return found && *found && (*found)->cluster_id == expected.cluster_id &&
         (*found)->instance == expected.instance && (*found)->catalog == expected.catalog &&
         (*found)->lacking == expected.lacking;
}

TEST_CASE("a power failure leaves the catalog that was last written with success") {
  const StoredCatalog before = stored_catalog_of(20);
  const StoredCatalog after = stored_catalog_of(30);
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    sim::Random random(seed);
    sim::SimDisk disk(random);
    CHECK_FALSE(read_catalog_file(disk, kCatalogPath).value());
    REQUIRE(write_catalog_file(disk, kCatalogPath, before));
    disk.next_sync_fails = seed % 3 == 1;
    disk.is_full = seed % 3 == 2;
    const bool is_written = write_catalog_file(disk, kCatalogPath, after).has_value();
    CHECK(is_written == (seed % 3 == 0));
    CHECK(disk.image().size() == 1);
    disk.cut_power();
    CHECK(has_catalog(disk, is_written ? after : before));

    disk.next_sync_fails = disk.is_full = false;
    REQUIRE(write_catalog_file(disk, kCatalogPath, before));
    CHECK(has_catalog(disk, before));
  }
}

TEST_CASE("a catalog file with a wrong bit or without its end is damaged") {
  sim::Random random(1);
  sim::SimDisk disk(random);
  REQUIRE(write_catalog_file(disk, kCatalogPath, stored_catalog_of(2)));
  const std::string bytes = disk.content(kCatalogPath);
  const auto is_damaged = [&disk] {
    const auto found = read_catalog_file(disk, kCatalogPath);
    return !found && found.error().code == ErrorCode::corrupt;
  };
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    disk.put_back({{kCatalogPath, bytes}});
    disk.spoil(kCatalogPath, at);
    CHECK(is_damaged());
    disk.put_back({{kCatalogPath, bytes.substr(0, at)}});
    CHECK(is_damaged());
  }
}

}  // namespace
}  // namespace quorate
