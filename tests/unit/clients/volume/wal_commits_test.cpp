#include <doctest/doctest.h>
#include <fcntl.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <random>
#include <vector>

#include "clients/volume/kernel/blank_commits.hpp"
#include "clients/volume/kernel/commit_frames.hpp"
#include "clients/volume/kernel/sqlite_commits.hpp"
#include "clients/volume/kernel/wal_mending.hpp"
#include "tests/unit/clients/volume/tree_host.hpp"

namespace quorate::volume {
namespace {

constexpr format::WalLayout kTrialLayout{.page_bytes = 512};

enum class FrameSeal { valid, blank, foreign };

struct TrialWal {
  TrialWal() { restart(1); }

  format::WalReader reader() const {
    return [this](std::uint64_t at, std::size_t size) -> OrErrno<std::string> {
      return bytes.substr(std::min<std::size_t>(at, bytes.size()), size);
    };
  }
  format::WalFile file() const { return *format::WalFile::parse(bytes, reader()); }

  // Returns whether it waits.
  bool write(std::uint64_t at, std::string_view part) {
    const format::WalWrite change{.at = at, .bytes = part};
    if (!bytes.empty()) end = blanks.before_write(file(), change, end);
    bytes.resize(std::max<std::size_t>(bytes.size(), at + part.size()));
    bytes.replace(at, part.size(), part);
    end = blanks.after_write(file(), change, writer, end);
    const bool is_held = commits.may_commit(file(), change.range());
    waits += is_held ? 1 : 0;
    return is_held;
  }

  void restart(std::uint32_t salt) {
    std::vector<std::uint32_t> words{0x377f0683, 3'007'000, kTrialLayout.page_bytes, 0, salt, salt,
                                     0,          0};
    for (std::size_t at = 0; at < 6; at += 2) {
      words[6] += words[at] + words[7];
      words[7] += words[at + 1] + words[6];
    }
    std::string header(format::kWalHeaderBytes, '\0');
    for (std::size_t at = 0; at < words.size(); ++at)
      format::set_field(header, at * 4, 4, words[at]);
    write(0, header);
  }

  // A capital letter fills the page of a commit.
  std::string frame(std::uint64_t number, char fill, FrameSeal seal) const {
    std::string made =
        std::string(format::kFrameHeaderBytes, '\0') + std::string(kTrialLayout.page_bytes, fill);
    format::set_field(made, 0, 4, number + 1);
    format::set_field(made, format::kCommitMarkField, 4, fill < 'a' ? 9 : 0);
    if (seal != FrameSeal::blank)
      made.replace(0, format::kFrameHeaderBytes,
                   format::valid_frame_header(bytes, file().header_before(number), made));
    if (seal == FrameSeal::foreign) ++made[format::kFrameHeaderBytes - 1];
    return made;
  }
  void put_header(std::uint64_t number, char fill, FrameSeal seal) {
    write(kTrialLayout.offset_of(number),
          frame(number, fill, seal).substr(0, format::kFrameHeaderBytes));
  }
  void put_page(std::uint64_t number, char fill, std::size_t size = kTrialLayout.page_bytes) {
    write(kTrialLayout.page_of(number).begin, std::string(size, fill));
  }
  void put(std::uint64_t number, std::string_view fills, FrameSeal seal = FrameSeal::valid) {
    for (const char fill : fills) {
      put_header(number, fill, seal);
      put_page(number++, fill);
    }
  }

  bool mend(int allowed_writes = 100) {
    const auto replace = [&](std::uint64_t at, std::string_view part) -> OrErrno<void> {
      if (allowed_writes-- == 0) return std::unexpected(EIO);
      bytes.replace(at, part.size(), part);
      return {};
    };
    return mend_wal(reader(), replace, end).has_value();
  }

  // Returns the fills of the frames that the next owner's SQLite would recover.
  std::string recovered() const {
    TrialWal copy = *this;
    REQUIRE(copy.mend());
    const format::WalFile wal = copy.file();
    std::string fills;
    std::size_t committed = 0;
    for (std::uint64_t at = 0; wal.is_valid(wal.header_before(at), wal.frame(at)); ++at) {
      fills += wal.frame(at).back();
      if (format::has_commit_mark(wal.frame(at))) committed = fills.size();
    }
    return fills.substr(0, committed);
  }

  std::string bytes;
  CommitFrames commits;
  BlankCommits blanks;
  std::uint64_t end = 0;
  std::uint64_t writer = 1;
  int waits = 0;
};

TEST_CASE("A usual commit in a volume's WAL waits once, also over frames from before a restart") {
  for (const FrameSeal seal : {FrameSeal::valid, FrameSeal::foreign}) {
    TrialWal wal;
    wal.put(0, "abCDeF", seal);
    CHECK(wal.waits == 3);
    wal.restart(2);
    wal.put(0, "gH", seal);
    wal.put_page(2, 'I');
    CHECK(wal.waits == 4);
    wal.put_header(2, 'I', seal);
    CHECK(wal.waits == 5);
    CHECK(wal.end == 0);
  }
}

TEST_CASE("The last write of a commit waits, in any order and in any pieces") {
  for (unsigned seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    std::mt19937 chance(seed);
    TrialWal source;
    source.restart(2);
    source.put(0, "abC", seed % 2 == 0 ? FrameSeal::valid : FrameSeal::foreign);
    std::vector<ByteRange> pieces{{.begin = 0, .end = format::kWalHeaderBytes}};
    for (std::uint64_t at = format::kWalHeaderBytes; at < source.bytes.size();
         at = pieces.back().end)
      pieces.push_back({.begin = at, .end = at + 1 + chance() % 400});
    std::ranges::shuffle(pieces, chance);
    TrialWal wal;
    wal.put(0, std::array{"", "xyz", "XyzZ", "xyZ"}[seed / 2 % 4]);
    bool is_held = false;
    for (const ByteRange piece : pieces)
      is_held = wal.write(piece.begin, source.bytes.substr(piece.begin, piece.size()));
    CHECK(is_held);
  }
}

TEST_CASE("Rewriting a transaction's checksums waits only at its commit frame") {
  TrialWal wal;
  wal.put(0, "aaaa");
  wal.put_page(0, 'b');
  wal.put(4, "aC", FrameSeal::blank);
  CHECK(wal.recovered().empty());
  for (std::uint64_t at = 0; const char fill : std::string_view("baaaaC"))
    wal.put_header(at++, fill, FrameSeal::valid);
  CHECK(wal.waits == 2);
  CHECK(wal.end == 0);
  CHECK(wal.recovered() == "baaaaC");
}

TEST_CASE("Mending keeps blank commits and their successors, and nothing that is torn") {
  TrialWal wal;
  wal.put(0, "Axxxxxx");
  wal.put(1, "b", FrameSeal::blank);
  wal.put_page(2, 'y');
  wal.put_header(2, 'C', FrameSeal::blank);
  CHECK(wal.recovered() == "A");
  wal.put_page(2, 'C');
  CHECK(wal.recovered() == "AbC");
  wal.put(3, "d", FrameSeal::foreign);
  wal.put_header(4, 'E', FrameSeal::valid);
  CHECK(wal.recovered() == "AbC");
  wal.put_page(4, 'E');
  CHECK(wal.recovered() == "AbCdE");

  SUBCASE("after an interruption") {
    CHECK_FALSE(wal.mend(2));
    CHECK(wal.recovered() == "AbCdE");
  }
  SUBCASE("another writer replaces a commit that was never published") {
    ++wal.writer;
    wal.put_page(3, 'z', 100);
    CHECK(wal.recovered() == "AbC");
    wal.put(3, "Z", FrameSeal::blank);
    CHECK(wal.recovered() == "AbCZ");
  }
  SUBCASE("a page is replaced under an old commit's header") {
    wal.put_page(2, 'z');
    CHECK(wal.recovered() == "A");
  }
  SUBCASE("the page is one that a killed writer has left") {
    wal.put(5, "fg");
    wal.put_page(7, 'z');
    ++wal.writer;
    wal.put_header(7, 'H', FrameSeal::blank);
    CHECK(wal.recovered() == "AbCdE");
  }
  SUBCASE("after a restart") {
    wal.restart(2);
    CHECK(wal.end == 0);
  }
}

TEST_CASE("A volume cuts a WAL only at a restart that makes all its frames invalid") {
  for (const std::string_view kind : {"restart", "same header", "no header", "encrypted", "copy",
                                      "no database", "frames first"}) {
    CAPTURE(kind);
    TrialWal wal;
    wal.put(0, std::string(20, 'A'), kind == "encrypted" ? FrameSeal::foreign : FrameSeal::valid);
    MemoryVolume stored;
    TreeHost host(stored);
    host.own();
    SqliteCommits commits(*host.tree);
    commits.open(host.put(kind == "no database" ? "b" : "a", ""), O_RDWR);
    const auto use = commits.open(host.put("a-wal", wal.bytes), kind == "copy" ? O_WRONLY : O_RDWR);
    if (kind != "same header") wal.restart(2);
    if (kind == "no header") ++wal.bytes[format::kWalHeaderBytes - 1];
    if (kind == "frames first") {
      wal.put(19, "B");
      const std::uint64_t at = kTrialLayout.offset_of(19);
      REQUIRE(commits.write(use, at, wal.bytes.substr(at)).has_value());
    }
    REQUIRE(commits.write(use, 0, wal.bytes.substr(0, format::kWalHeaderBytes)).has_value());
    if (kind == "restart") std::fill(wal.bytes.begin() + kBlockBytes, wal.bytes.end(), '\0');
    CHECK((host.get("a-wal") == wal.bytes));
  }
}

TEST_CASE("Mending leaves a file alone that does not fit its record") {
  TrialWal wal;
  wal.put(0, "A");
  wal.put(1, "bC", FrameSeal::blank);
  SUBCASE("its checksums are of other bytes") {
    ++wal.bytes[kTrialLayout.page_of(0).begin];
  }
  SUBCASE("it is no WAL") {
    ++wal.bytes[0];
  }
  SUBCASE("it is shorter") {
    wal.bytes.pop_back();
  }
  SUBCASE("a frame has other salts") {
    ++wal.bytes[kTrialLayout.offset_of(2) + format::kFrameMeaningBytes];
  }
  SUBCASE("no commit ends there") {
    wal.end = kTrialLayout.offset_of(2);
  }
  SUBCASE("no frame ends there") {
    ++wal.end;
  }
  CHECK(wal.mend(0));
}

}  // namespace
}  // namespace quorate::volume
