#include "core/catalog/cluster_record.hpp"

#include <doctest/doctest.h>

#include "core/catalog/state_in_main.hpp"

namespace quorate {
namespace {

AccountsChange adding_user(std::uint64_t version, const std::string& name) {
  return {.version = version, .users = {{name, User{.name = name}}}};
}

Entry state_entry(Index index, CatalogChange change) {
  change.id = kClusterEntry;
  change.kind =
      change.accounts.empty() ? CatalogChange::Kind::settings : CatalogChange::Kind::accounts;
  return {.index = index,
          .term = 1,
          .kind = EntryKind::catalog,
          .payload = std::make_shared<const std::string>(encode(change)),
          .database = kClusterEntry};
}

ClusterMeta main_with_ann() {
  ClusterMeta main;
  main.applied = {.index = 3, .term = 1};
  main.mode = ConsistencyMode::dual_write;
  main.accounts = encode(adding_user(1, "ann"));
  main.membership.begin_with_state();
  main.membership.settings.values = {{"first", "a\nb"}, {"empty", ""}};
  return main;
}

TEST_CASE("a log and a spare copy of different ages combine to one state") {
  Catalog catalog;
  REQUIRE(catalog.apply(state_entry(2, {.accounts = encode(adding_user(1, "ann"))})));
  REQUIRE(catalog.apply(state_entry(4, {.accounts = encode(adding_user(2, "bob"))})));
  REQUIRE(catalog.apply(state_entry(5, {.accounts = encode(adding_user(2, "rival"))})));
  REQUIRE(catalog.apply(state_entry(6, {.settings = {{"empty", std::nullopt}, {"next", "c"}}})));
  ClusterMeta main = main_with_ann();
  REQUIRE(adopt_state_of_main(catalog, main));
  Catalog stored = Catalog::decode(catalog.encode()).value();
  main.applied.index = 7;
  REQUIRE(adopt_state_of_main(stored, main));

  const ClusterRecord& cluster = stored.cluster();
  CHECK(cluster.mode == ConsistencyMode::dual_write);
  CHECK(cluster.accounts.users().size() == 2);
  CHECK(cluster.accounts.users().find("bob") != nullptr);
  CHECK(cluster.accounts_in_main == 1);
  CHECK(cluster.settings ==
        ClusterSettings{.version = 6, .values = {{"first", "a\nb"}, {"next", "c"}}});
}

TEST_CASE("settings beyond their limit change nothing") {
  Catalog catalog;
  const ClusterMeta main = main_with_ann();
  REQUIRE(adopt_state_of_main(catalog, main));
  const std::string large(kMaxClusterSettingsBytes, 'x');
  CHECK_FALSE(catalog.apply(state_entry(4, {.settings = {{"first", large}}})));
  CHECK(catalog.cluster().settings == main.membership.settings);
}

TEST_CASE("a membership carries the upgrade and any settings") {
  const Membership membership = main_with_ann().membership;
  const std::string text = to_text(membership);
  CHECK(parse_membership(text).value() == membership);
  for (const char* more : {"6", "61\n", "zz\n\n"}) CHECK_FALSE(parse_membership(text + more));
}

}  // namespace
}  // namespace quorate
