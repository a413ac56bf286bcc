#include "core/catalog/catalog.hpp"

#include <doctest/doctest.h>

#include "base/util/error_reason.hpp"
#include "core/wire/batch_codec.hpp"

namespace quorate {
namespace {

// Feeds a catalog with consecutive entries.
struct CatalogLog {
  Result<void> add(EntryKind kind, DatabaseId id, std::string payload = {}) {
    return catalog.apply({.index = catalog.position().index + 1,
                          .term = 1,
                          .kind = kind,
                          .payload = std::make_shared<const std::string>(std::move(payload)),
                          .database = id});
  }
  Result<void> change(const CatalogChange& change) {
    return add(EntryKind::catalog, change.id, encode(change));
  }
  Result<void> create(DatabaseId id, std::string name) {
    return change({.id = id, .name = std::move(name)});
  }
  Result<void> name(DatabaseId id, std::string name) {
    return change({.kind = CatalogChange::Kind::update, .id = id, .name = std::move(name)});
  }
  Result<void> drop(DatabaseId id) { return change({.kind = CatalogChange::Kind::drop, .id = id}); }

  // Returns the names on a page, and "..." if more follow.
  std::string names(const DatabaseFilter& filter) const {
    const DatabasePage page = catalog.page(filter);
    std::string text;
    for (const DatabaseInfo& info : page.databases) text += info.name;
    return page.has_more ? text + "..." : text;
  }

  Catalog catalog;
};

bool is_refused_as(const Result<void>& result, ErrorReason reason) {
  return !result && result.error().reason == reason;
}

TEST_CASE("a name belongs to one database at a time") {
  CatalogLog log;
  REQUIRE(log.change({.id = 1, .name = "shop", .max_bytes = 5, .clock_ms = 6}));
  const DatabaseInfo expected{
      .id = 1, .name = "shop", .created_index = 1, .created_ms = 6, .max_bytes = 5};
  CHECK(is_refused_as(log.create(2, "shop"), ErrorReason::database_exists));
  CHECK(is_refused_as(log.create(2, "main"), ErrorReason::database_exists));
  CHECK_FALSE(log.create(2, "a/b"));
  CHECK_FALSE(log.create(1, "other"));
  CHECK(log.create(1, "shop"));
  CHECK(log.catalog.position().index == 6);
  CHECK(log.catalog.records().size() == 1);
  CHECK(log.catalog.find("shop")->info == expected);

  REQUIRE(log.drop(1));
  CHECK(log.catalog.find("shop") == nullptr);
  // A late copy of a request that was refused.
  CHECK_FALSE(log.create(2, "shop"));
  REQUIRE(log.create(3, "shop"));
  CHECK(log.drop(1));
  CHECK(log.catalog.find("shop")->info.id == 3);
  CHECK(log.catalog.find("shop")->info.max_bytes == 0);
}

TEST_CASE("a creation that comes after its drop does not bring the database back") {
  CatalogLog log;
  REQUIRE(log.drop(1));
  CHECK(is_refused_as(log.create(1, "shop"), ErrorReason::unknown_database));
  CHECK(is_refused_as(log.name(1, "shop"), ErrorReason::unknown_database));
  CHECK(log.catalog.records().empty());
}

TEST_CASE("a database gets its name once, and is not listed before") {
  CatalogLog log;
  REQUIRE(log.create(1, ""));
  REQUIRE(log.create(2, ""));
  CHECK(log.names({.limit = 10}).empty());
  CHECK(log.names({.limit = 10, .ids = std::vector<DatabaseId>{1}}).empty());
  CHECK(log.catalog.find("") == nullptr);
  REQUIRE(log.name(1, "a"));
  CHECK(log.name(1, "a"));
  CHECK(log.create(1, ""));
  CHECK_FALSE(log.name(1, "b"));
  CHECK(is_refused_as(log.name(2, "a"), ErrorReason::database_exists));
  REQUIRE(log.drop(2));
  CHECK(log.names({.limit = 10}) == "a");
}

TEST_CASE("a database is discarded only while it has no name") {
  CatalogLog log;
  REQUIRE(log.create(1, ""));
  REQUIRE(log.create(2, "a"));
  for (const DatabaseId id : {1, 2})
    REQUIRE(log.change({.kind = CatalogChange::Kind::discard, .id = id}));
  CHECK(log.catalog.was_dropped(1));
  CHECK(log.catalog.find(2) != nullptr);
}

TEST_CASE("an update of a database changes only the settings that it gives") {
  CatalogLog log;
  REQUIRE(log.change({.id = 1, .name = "a", .max_bytes = 5}));
  REQUIRE(log.change({.kind = CatalogChange::Kind::update, .id = 1, .has_webhooks = true}));
  CHECK(log.catalog.find("a")->info.max_bytes == 5);
  REQUIRE(log.change({.kind = CatalogChange::Kind::update, .id = 1, .max_bytes = 0}));
  CHECK(log.catalog.find("a")->info.max_bytes == 0);
  CHECK(log.catalog.find("a")->info.has_webhooks);
}

TEST_CASE("the catalog knows the last entry that each database commits") {
  CatalogLog log;
  REQUIRE(log.create(1, "a"));
  REQUIRE(log.create(2, "b"));
  REQUIRE(log.add(EntryKind::batch, 1, encode(BatchRecord{.is_last = false})));
  REQUIRE(log.add(EntryKind::batch, 2, encode(BatchRecord{})));
  REQUIRE(log.add(EntryKind::batch, 1,
                  encode(BatchRecord{.part = 1, .is_last = false, .is_cut = true})));
  REQUIRE(log.add(EntryKind::noop, kMainDatabase));
  REQUIRE(log.add(EntryKind::noop, 3));
  REQUIRE(log.change({.kind = CatalogChange::Kind::update, .id = 1, .max_bytes = 1}));
  CHECK(log.catalog.find("a")->last.index == 1);
  CHECK(log.catalog.find("b")->last.index == 4);
  REQUIRE(log.add(EntryKind::batch, 1, encode(BatchRecord{.part = 2})));
  CHECK(log.catalog.find("a")->last == log.catalog.position());
  CHECK(log.catalog.records().size() == 2);
}

TEST_CASE("databases are paged by name") {
  CatalogLog log;
  DatabaseId id = 0;
  for (const char* name : {"d", "b", "a", "c"}) REQUIRE(log.create(++id, name));
  CHECK(log.names({.limit = 3}) == "abc...");
  CHECK(log.names({.limit = 4}) == "abcd");
  CHECK(log.names({.limit = 0}) == "...");
  CHECK(log.names({.after = "b", .limit = 1}) == "c...");
  CHECK(log.names({.after = "bb", .limit = 2}) == "cd");
  CHECK(log.names({.after = "d"}).empty());
  CHECK(log.names({.name = "c"}) == "c");
  CHECK(log.names({.name = "e"}).empty());
  const std::vector<DatabaseId> ids{1, 2, 4, 9};
  CHECK(log.names({.limit = 2, .ids = ids}) == "bc...");
  CHECK(log.names({.after = "c", .ids = ids}) == "d");
  CHECK(log.names({.name = "a", .ids = ids}).empty());

  while (id <= kMaxDatabasesInPage) {
    ++id;
    REQUIRE(log.create(id, std::to_string(id)));
  }
  const DatabasePage page = log.catalog.page({.limit = UINT32_MAX});
  CHECK(page.databases.size() == kMaxDatabasesInPage);
  CHECK(page.has_more);
}

TEST_CASE("the catalog forgets the oldest of too many dropped databases") {
  CatalogLog log;
  for (DatabaseId id = 1; id <= Catalog::kMaxDropped + 1; ++id) REQUIRE(log.drop(id));
  CHECK_FALSE(log.catalog.was_dropped(1));
  CHECK(log.catalog.was_dropped(2));
  CHECK(Catalog::decode(log.catalog.encode()).value() == log.catalog);
}

TEST_CASE("a catalog is decoded only if it is whole") {
  CatalogLog log;
  REQUIRE(log.change({.id = 1, .name = "a", .max_bytes = 5, .has_webhooks = true, .clock_ms = 6}));
  REQUIRE(log.create(2, ""));
  REQUIRE(log.drop(3));
  REQUIRE(log.add(EntryKind::noop, 1));
  std::string bytes = log.catalog.encode();
  CHECK(Catalog::decode(bytes).value() == log.catalog);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(Catalog::decode(bytes.substr(0, size)));
  CHECK_FALSE(Catalog::decode(bytes + '\0'));
  bytes.front() = 3;
  CHECK(Catalog::decode(bytes).error().message.contains("later release"));
  CHECK(log.add(EntryKind::catalog, 4, "").error().code == ErrorCode::corrupt);
}

TEST_CASE("the name of a database can be that of a file") {
  for (const char* name : {"a", "main", "Shop_2.db-x", "...", "wal"})
    CHECK(check_database_name(name));
  for (const char* name : {"", ".", "..", "a/b", "a b", "\xC3\xA4", "a-wal", "a-shm", "a-journal"})
    CHECK_FALSE(check_database_name(name));
  CHECK(check_database_name(std::string(128, 'a')));
  CHECK_FALSE(check_database_name(std::string(129, 'a')));
}

TEST_CASE("the id of a database has one text") {
  CHECK(database_id_text(0xAB) == "00000000000000ab");
  CHECK(parse_database_id("00000000000000ab") == 0xAB);
  for (const char* text : {"", "ab", "00000000000000AB", "00000000000000ab.db", "g000000000000000"})
    CHECK_FALSE(parse_database_id(text));
}

}  // namespace
}  // namespace quorate
