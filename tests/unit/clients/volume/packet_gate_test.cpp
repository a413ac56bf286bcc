// The parts of the packet gate that need no kernel.
#include <doctest/doctest.h>

#include "clients/volume/compose/project_seals.hpp"
#include "clients/volume/gate/held_packets.hpp"

namespace quorate::volume {
namespace {

TEST_CASE("no packet overtakes an older one, although its own ticket passes") {
  HeldPackets held;
  held.add({.last_id = 2, .connections = {1, 1}}, 5, {});
  held.add({.last_id = 3, .connections = {2}}, 6, {});
  held.add({.last_id = 4, .connections = {3}}, 7, {});
  CHECK_FALSE(held.take_passing([](std::uint64_t ticket) { return ticket == 6; }));
  CHECK(held.take_passing([](std::uint64_t ticket) { return ticket <= 6; }) == 3);
  CHECK(held.take_passing([](std::uint64_t) { return true; }) == 4);
  CHECK(held.is_empty());
}

TEST_CASE("a commit waits for as many connections as have lately waited, but not for a download") {
  const auto any = [](std::uint64_t) { return true; };
  const SteadyTime now = SteadyTime() + std::chrono::hours(1);
  HeldPackets held;
  held.add({.connections = std::vector<std::size_t>(100, 1)}, 1, now);
  held.take_passing(any);
  CHECK(held.count_expected(now) == 0);
  held.add({.connections = {1, 2, 3, 4, 5, 6, 7, 8}}, 2, now);
  held.take_passing(any);
  held.add({.connections = {1, 2}}, 3, now);
  CHECK(held.count_expected(now) == 6);
  CHECK(held.count_expected(now + std::chrono::seconds(1)) == 0);
}

TEST_CASE("a container's settings show its ways out") {
  const auto way = [](const char* json) { return way_out_by_settings(JsonTree::parse(json)); };
  CHECK(way(R"({"Devices": [], "DeviceRequests": null, "CapAdd": ["NET_ADMIN"], "PidMode": "",
                "IpcMode": "private", "NetworkMode": "container:1", "Privileged": false})")
            .empty());
  for (const char* json :
       {R"({"Privileged": true})", R"({"DeviceRequests": [{"Driver": "nvidia"}]})",
        R"({"DeviceCgroupRules": ["c 188:* rw"]})", R"({"CapAdd": ["CAP_SYS_ADMIN"]})",
        R"({"NetworkMode": "host"})", R"({"PidMode": "host"})", R"({"IpcMode": "container:1"})"}) {
    CAPTURE(json);
    CHECK_FALSE(way(json).empty());
  }
}

TEST_CASE("a read-only bind is a way out only if it can lead to a socket") {
  using Kind = PathFacts::Kind;
  const auto is_way = [](const char* path, Kind kind, bool is_writable = false) {
    const ContainerMount mount{
        .volume = {}, .source = path, .destination = "/x", .is_writable = is_writable};
    return !way_out_by_bind(mount, {.path = path, .kind = kind}).empty();
  };
  CHECK_FALSE(is_way("/media/films", Kind::directory));
  CHECK_FALSE(is_way("/run/secrets/key", Kind::file));
  CHECK_FALSE(is_way("/dev/null", Kind::special, true));
  CHECK(is_way("/media/films", Kind::directory, true));
  CHECK(is_way("/home/ann/agent.sock", Kind::special));
  CHECK(is_way("/run/dbus", Kind::directory));
  CHECK(is_way("/", Kind::directory));
}

TEST_CASE("a way out or a shared socket makes only its own projects wait") {
  using Reasons = std::map<std::string, std::string>;
  const MountedPath sockets{.path = "/.docker-volumes/run", .volume = "run"};
  OutputCensus census{
      .containers = {
          {"1", {.path = "shop", .service = "db", .mounts = {sockets}}},
          {"2", {.path = "shop", .service = "web", .mounts = {{"/shop/html", ""}, sockets}}},
          {"3", {.path = "shop", .is_terminal = true, .way_out = "has a device"}},
          {"4", {.path = "boss", .service = "ui", .way_out = "is odd", .mounts = {{"/", ""}}}}}};
  const Reasons usual{{"shop", ""}, {"boss", "its service ui is odd"}};
  CHECK(judge_seals(census, {}) == usual);
  CHECK(judge_seals(census, {"/.docker-volumes/run/", "/shop/html2/"}) == usual);
  CHECK(judge_seals(census, {"/shop/html/tmp"}).at("shop") ==
        "its service web shares a socket in ./shop/html/tmp");
  census.containers["5"] = {.path = "proxy", .service = "nginx", .mounts = {sockets}};
  CHECK_FALSE(judge_seals(census, {"/.docker-volumes/run"}).at("shop").empty());
}

}  // namespace
}  // namespace quorate::volume
