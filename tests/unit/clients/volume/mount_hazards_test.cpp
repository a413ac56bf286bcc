#include "clients/volume/compose/mount_hazards.hpp"

#include <doctest/doctest.h>

#include "protocol/reports/mount_report.hpp"

namespace quorate::volume {
namespace {

std::string hazard_at(const PathFacts& facts, const std::set<std::string>& accepted = {}) {
  const WritableMount mount{.service = "web",
                            .source = facts.path,
                            .target = "/app" / facts.path.filename(),
                            .container = "wiki-web-1"};
  return hazard_of_mount(mount, facts, {.top = "/srv/wiki", .project = "/srv/wiki"}, accepted)
      .value_or(Hazard())
      .message;
}

PathFacts bound_directory(const char* path, const char* file_system = "ext4") {
  return {.path = path, .kind = PathFacts::Kind::directory, .file_system = file_system};
}

TEST_CASE("an outside directory is a hazard unless it is shared, the system's, or accepted") {
  for (const char* path : {"/", "/srv/wiki2", "/etc/ssl-app", "/run/media/ann/disk", "/tmp/rows",
                           "/usr/local/app", "/var/lib/docker/volumes/rows/_data"}) {
    CAPTURE(path);
    CHECK(hazard_at(bound_directory(path)).contains("--accept-outside"));
  }
  for (const char* path : {"/srv/wiki", "/srv/wiki/data", "/run/dbus", "/sys", "/lib/modules"})
    CHECK(hazard_at(bound_directory(path)).empty());
  for (const char* shared : {"nfs4", "cifs", "fuse.sshfs"})
    CHECK(hazard_at(bound_directory("/mnt/films", shared)).empty());
  CHECK_FALSE(hazard_at(bound_directory("/mnt/films", "fuse.mergerfs")).empty());
  CHECK(hazard_at(bound_directory("/mnt/films/new"), {"/mnt/films"}).empty());
  CHECK_FALSE(hazard_at(bound_directory("/mnt/films2"), {"/mnt/films", "films2"}).empty());
}

TEST_CASE("a single file is a hazard if it is SQLite's, also on a network file system") {
  PathFacts file{.path = "/srv/wiki/store.db", .kind = PathFacts::Kind::file, .bytes = 32'768};
  // As a file of BoltDB, which has no journal.
  file.start = std::string(16, '\0') + "\xED\xDA\x0C\xED" + std::string(80, '\0');
  CHECK(hazard_at(file).empty());
  file.start.replace(0, 15, "SQLite format 3");
  CHECK(hazard_at(file).contains("single file"));
  CHECK(hazard_at(file).size() < kMaxProblemBytes);
  file.path = "/mnt/nas/store";
  file.file_system = "nfs4";
  CHECK(hazard_at(file).contains("single file"));
}

}  // namespace
}  // namespace quorate::volume
