#include "core/node/mount_table.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

constexpr std::int64_t kOneSecondUs = 1'000'000;

MountsCall report_of_mount(MountId id, std::string user = {}) {
  return {.report = MountReport{.id = id, .user = std::move(user)}};
}

TEST_CASE("a mount's silence counts from its last report, or from the start of the term") {
  MountTable table;
  REQUIRE(table.serve(report_of_mount(7), 1, 10 * kOneSecondUs));
  REQUIRE(table.serve(report_of_mount(7), 1, 11 * kOneSecondUs));
  CHECK(table.serve({.id = 7}, 1, 14 * kOneSecondUs)->mounts.at(0).silent_ms == 3'000);
  CHECK(table.serve({.id = 8}, 1, 14 * kOneSecondUs)->others_silent_ms == 4'000);
  // Another leader may have heard from it in between.
  const MountList later = table.serve({.id = 7}, 3, 50 * kOneSecondUs).value();
  CHECK(later.mounts.empty());
  CHECK(later.others_silent_ms == 0);
  CHECK(table.serve({.id = 7}, 1, 90 * kOneSecondUs)->others_silent_ms == 0);
}

TEST_CASE("a host that has left after a failure is listed once for a minute, without a lease") {
  MountTable table;
  for (MountId id = 1; id <= 3; ++id) {
    MountReport report{.id = id, .host = "h", .volume = 9};
    REQUIRE(table.serve({.report = report}, 1, 0));
    report.is_leaving = true;
    report.application.failures = 1;
    // The second is a retry.
    REQUIRE(table.serve({.report = report}, 1, 0));
    REQUIRE(table.serve({.report = report}, 1, 0));
    CHECK(table.serve({.id = id}, 1, 0)->mounts.empty());
  }
  const MountList list = table.serve({}, 1, 59 * kOneSecondUs).value();
  REQUIRE(list.mounts.size() == 1);
  CHECK(list.mounts.front().application.failures == 3);
  CHECK(table.serve({}, 1, 61 * kOneSecondUs)->mounts.empty());
}

TEST_CASE("a volume's successor is one of its own hosts, and stays so for a limited time") {
  MountTable table;
  const auto is_successor = [&table](std::int64_t now_us) {
    REQUIRE(table.serve({.report = MountReport{.id = 1, .volume = 9}}, 1, now_us));
    return table.serve({.id = 1}, 1, now_us)->mounts.at(0).is_successor;
  };
  CHECK_FALSE(is_successor(0));
  REQUIRE(table.serve({.id = 1, .succeeds = 8}, 1, 0));
  CHECK_FALSE(is_successor(0));
  REQUIRE(table.serve({.id = 1, .succeeds = 9}, 1, 0));
  CHECK(is_successor(kOneSecondUs));
  CHECK_FALSE(is_successor(MountTable::kSuccessionUs));
}

TEST_CASE("a user can neither renew another's mount nor keep others from mounting") {
  MountTable table;
  for (MountId id = 1; id <= MountTable::kMostMountsOfUser; ++id)
    REQUIRE(table.serve(report_of_mount(id, "ann"), 1, 0));
  CHECK(table.serve(report_of_mount(1, "bob"), 1, 0).error().code == ErrorCode::not_permitted);
  CHECK(table.serve(report_of_mount(5'000, "ann"), 1, 0).error().code == ErrorCode::overloaded);
  CHECK(table.serve(report_of_mount(5'000, "bob"), 1, 0));
  CHECK(table.serve(report_of_mount(5'001, "ann"), 1, 61 * kOneSecondUs));
  CHECK(table.serve({}, 1, 61 * kOneSecondUs)->mounts.size() == 1);
}

}  // namespace
}  // namespace quorate
