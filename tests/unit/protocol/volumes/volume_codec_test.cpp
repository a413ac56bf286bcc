// Tests the encodings of a volume's messages, and its mark in the catalog.
#include <doctest/doctest.h>

#include "core/catalog/catalog.hpp"
#include "core/volumes/volume_limit.hpp"
#include "tests/fuzz/sample_volume_messages.hpp"

namespace quorate::volume {
namespace {

std::string encoded_commit_of(std::vector<Change> changes) {
  return encode(VolumeStep{CommitStep{.changes = std::move(changes)}});
}

TEST_CASE("each message of a volume keeps its fields") {
  for (const std::string& bytes : sample_volume_messages())
    CHECK(recoded_volume_messages(bytes) == std::vector{bytes});
  const std::string bytes = encoded_commit_of(sample_volume_changes());
  CHECK(std::get<CommitStep>(decode_volume_step(bytes).value().action).changes ==
        sample_volume_changes());
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK_FALSE(decode_volume_step(bytes.substr(0, size)));
  CHECK_FALSE(decode_volume_step(bytes + 'x'));
}

TEST_CASE("a change of a volume counts at least as much as its encoding") {
  for (const Change& change : sample_volume_changes())
    CHECK(encoded_commit_of({change}).size() - encoded_commit_of({}).size() <=
          change_bytes(change));
}

TEST_CASE("rows of a volume that are out of bounds are refused in both directions") {
  const std::vector<Change> wrong{
      NameRow{1, "", 2},
      NameRow{1, ".", 2},
      NameRow{1, "..", 2},
      NameRow{1, "a/b", 2},
      NameRow{1, std::string("a\0b", 3), 2},
      NameRow{1, std::string(kMaxNameBytes + 1, 'a'), 2},
      NameRow{2, "root", kRootInode},
      InodeRow{.id = kRootInode},
      InodeRow{.id = 1ULL << 63},
      InodeRow{.id = 2, .mode = S_IFBLK},
      InodeRow{.id = 2, .mode = S_IFLNK},
      InodeRow{.id = 2, .mode = S_IFREG, .size = kMaxFileBytes + 1},
      InodeRow{
          .id = 2, .mode = S_IFDIR, .attributes = {{"a", std::string(kMaxAttributeBytes, 'b')}}},
      BlockRow{{2, 0}, std::string(kBlockBytes + 1, 'a')},
      BlockRow{{2, kMaxFileBytes / kBlockBytes}, "a"},
      CutRow{2, 5, 4}};
  for (const Change& change : wrong) {
    CHECK_FALSE(decode_volume_step(encoded_commit_of({change})));
    CHECK_FALSE(decode_volume_reply(encode(VolumeReply{.changes = {change}})));
  }
}

TEST_CASE("a block's checksum ignores only the zeros at its end") {
  CHECK(block_checksum(std::string(9, '\0')) == 0);
  CHECK(block_checksum(std::string("a\0", 2)) == block_checksum("a"));
  CHECK(block_checksum(std::string("\0a", 2)) != block_checksum("a"));
}

TEST_CASE("a catalog keeps which databases are volumes") {
  Catalog catalog;
  const auto change_to = [&catalog](const CatalogChange& change) {
    REQUIRE(catalog.apply({.kind = EntryKind::catalog,
                           .payload = std::make_shared<const std::string>(encode(change)),
                           .database = change.id}));
    CHECK(Catalog::decode(catalog.encode()).value() == catalog);
    return catalog.page({.limit = 9, .only_volumes = true}).databases.size();
  };
  CHECK(change_to({.id = 1, .name = "a"}) == 0);
  CHECK(change_to({.id = 2, .name = "b", .is_volume = true}) == 1);
  CHECK(change_to({.kind = CatalogChange::Kind::update, .id = 1, .is_volume = true}) == 2);
  CHECK(change_to({.kind = CatalogChange::Kind::update, .id = 1, .is_volume = false}) == 1);
  CHECK(change_to({.kind = CatalogChange::Kind::drop, .id = 2}) == 0);
}

TEST_CASE("only a commit may have edits, and not too many") {
  std::vector<Change> edits(kMaxCommitEdits, EditRow{{2, 3}, 4, "script"});
  CHECK(std::get<CommitStep>(decode_volume_step(encoded_commit_of(edits)).value().action).changes ==
        edits);
  CHECK_FALSE(decode_volume_reply(encode(VolumeReply{.changes = {edits.front()}})));
  edits.push_back(edits.front());
  CHECK_FALSE(decode_volume_step(encoded_commit_of(edits)));
}

TEST_CASE("the limit of a volume cannot be lowered so far that its commits fail") {
  constexpr std::uint64_t kLarge = 6ULL << 30;
  CHECK_FALSE(check_new_limit({.bytes = kLarge, .is_volume = true}, kLarge / 4));
  CHECK(check_new_limit({.bytes = kLarge, .is_volume = true}, kLarge / 3));
  CHECK(check_new_limit({.bytes = kLarge, .is_volume = true}, 0));
  CHECK(check_new_limit({.bytes = 1 << 20, .is_volume = true}, 1));
  CHECK(check_new_limit({.bytes = kLarge}, 1));
}

TEST_CASE("the limit of a volume also bounds its file") {
  CHECK(max_file_bytes({.max_bytes = 10}) == 10);
  CHECK(max_file_bytes({.is_volume = true}) == 0);
  CHECK(max_file_bytes({.max_bytes = 10, .is_volume = true}) == (1ULL << 30) + 30);
  CHECK(max_file_bytes({.max_bytes = INT64_MAX, .is_volume = true}) == INT64_MAX);
}

}  // namespace
}  // namespace quorate::volume
