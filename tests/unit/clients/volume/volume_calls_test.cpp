#include "clients/volume/kernel/volume_calls.hpp"

#include <doctest/doctest.h>
#include <fcntl.h>

#include "engines/sqlite/format/rollback_journal.hpp"
#include "tests/unit/clients/volume/tree_host.hpp"

namespace quorate::volume {
namespace {

// Its shipper is released, so exactly those calls fail that would wait.
struct UncommittedCalls {
  UncommittedCalls() {
    host.own({.local_patterns = {"*.log"}});
    host.shipper->release();
    calls.emplace(*host.tree, *host.shipper, SyncMode::commit);
  }

  std::unique_ptr<FileHandle> open(const char* name, std::string_view bytes, int flags = O_RDWR) {
    return calls->open(host.put(name, bytes), flags);
  }
  bool waits(FileHandle& file, std::uint64_t offset, std::string_view bytes = "x") {
    const OrErrno<std::size_t> written = calls->write(file, offset, bytes);
    if (!written) REQUIRE(written.error() == kNeverCommitted);
    return !written;
  }
  static std::string first_page(std::uint16_t journal_mode, PageNumber pages) {
    std::string page = "SQLite format 3";
    page.resize(512);
    format::set_field(page, 16, 2, page.size());
    format::set_field(page, format::kJournalModeField, 2, journal_mode);
    format::set_field(page, format::kPageCountField, 4, pages);
    return page;
  }
  static std::string begun_journal(std::uint32_t page_bytes) {
    std::string header(format::kRollbackHeaderBytes, '\0');
    format::set_field(header, 20, 4, 512);
    format::set_field(header, 24, 4, page_bytes);
    return header;
  }

  MemoryVolume stored;
  TreeHost host{stored};
  std::optional<VolumeCalls> calls;
};

TEST_CASE_FIXTURE(UncommittedCalls, "A write to a database waits unless its journal is live") {
  const auto database = open("a", first_page(format::kRollbackJournal, 1));
  CHECK(waits(*database, 200));
  auto journal = open("a-journal", "\xd9\xd5\x05\xf9\x20\xa1\x63\xd7");
  CHECK_FALSE(waits(*journal, 512));
  CHECK_FALSE(waits(*database, 200));
  SUBCASE("closed") {
    calls->release(std::exchange(journal, nullptr));
  }
  SUBCASE("zeroed") {
    CHECK(waits(*journal, 0, std::string(28, '\0')));
  }
  SUBCASE("truncated") {
    CHECK_FALSE(calls->change_status(journal->inode, {.size = 0}).has_value());
  }
  SUBCASE("removed") {
    CHECK_FALSE(calls->unlink(kRootInode, "a-journal").has_value());
  }
  CHECK(waits(*database, 200));
}

TEST_CASE_FIXTURE(UncommittedCalls, "A transaction with a rollback journal waits only at its end") {
  constexpr std::uint32_t kThread = 7;
  auto database = open("a", first_page(format::kRollbackJournal, 1));
  const auto journal = open("a-journal", "");
  CHECK_FALSE(waits(*journal, 0, begun_journal(512)));
  CHECK_FALSE(calls->sync(database->inode).has_value());
  CHECK(calls->sync(journal->inode, kThread).has_value());
  CHECK_FALSE(calls->sync(kRootInode, kThread + 1).has_value());
  CHECK(calls->sync(kRootInode, kThread).has_value());
  CHECK_FALSE(calls->sync(kRootInode, kThread).has_value());
  CHECK_FALSE(waits(*journal, 0, "\xd9\xd5\x05\xf9\x20\xa1\x63\xd7"));
  CHECK(calls->sync(database->inode).has_value());
  CHECK(calls->flush(*journal).has_value());
  SUBCASE("the magic is cleared first") {
    CHECK(waits(*journal, 0, std::string(12, '\0')));
    CHECK_FALSE(calls->sync(database->inode).has_value());
  }
  SUBCASE("it commits by a super-journal") {
    CHECK_FALSE(
        waits(*journal, 512, std::string("/elsewhere/b-mj1").append(format::kRollbackMagic)));
    CHECK_FALSE(calls->sync(database->inode).has_value());
  }
  SUBCASE("its database is not in use") {
    calls->release(std::exchange(database, nullptr));
    CHECK_FALSE(calls->sync(journal->inode).has_value());
    CHECK_FALSE(calls->flush(*journal).has_value());
  }
}

TEST_CASE_FIXTURE(UncommittedCalls, "The copy of a database with a live journal can be flushed") {
  const auto database = open("a", "");
  const auto journal = open("a-journal", "");
  CHECK_FALSE(waits(*journal, 0, begun_journal(512).replace(0, 8, format::kRollbackMagic)));
  CHECK_FALSE(waits(*database, 0, first_page(format::kRollbackJournal, 1)));
  CHECK_FALSE(calls->sync(journal->inode).has_value());
  CHECK_FALSE(calls->sync(database->inode).has_value());
  CHECK_FALSE(calls->flush(*database).has_value());
}

TEST_CASE_FIXTURE(UncommittedCalls, "A file that only has a journal's name can be flushed") {
  const auto other = open("a", "");
  const auto journal = open("a-journal", "");
  for (const std::string& bytes : {std::string(40, 'x'), begun_journal(1)}) {
    CHECK(waits(*journal, 0, bytes));
    CHECK_FALSE(calls->sync(journal->inode).has_value());
    CHECK_FALSE(calls->flush(*journal).has_value());
  }
}

TEST_CASE_FIXTURE(UncommittedCalls, "A write to a database waits unless its WAL is live") {
  const auto database = open("a", first_page(format::kWriteAheadLog, 1));
  auto wal = open("a-wal", "");
  CHECK_FALSE(waits(*database, 200));
  SUBCASE("closed") {
    calls->release(std::move(wal));
  }
  SUBCASE("another mode") {
    CHECK(waits(*database, 0, first_page(format::kRollbackJournal, 1)));
  }
  CHECK(waits(*database, 200));
}

TEST_CASE_FIXTURE(UncommittedCalls, "A copy of a database waits only at its end") {
  const auto copy = open("a", first_page(format::kRollbackJournal, 3));
  CHECK_FALSE(waits(*copy, 512, std::string(512, 'x')));
  CHECK(waits(*copy, 1024, std::string(512, 'x')));
  const auto only_written = open("b", first_page(format::kRollbackJournal, 1), O_WRONLY);
  CHECK(calls->flush(*only_written).has_value());
  CHECK_FALSE(waits(*only_written, 200));
  CHECK_FALSE(calls->flush(*only_written).has_value());
}

TEST_CASE_FIXTURE(UncommittedCalls, "Setting the owner waits only if it changes something") {
  const InodeId file = host.put("a-journal", "");
  CHECK_FALSE(calls->change_status(file, {.user = 7, .group = 8}).has_value());
  CHECK(calls->change_status(file, {.user = 7, .group = 8}).has_value());
  CHECK_FALSE(calls->change_status(file, {.user = 7, .group = 9}).has_value());
  CHECK_FALSE(calls->change_status(file, {.user = 6}).has_value());
  CHECK_FALSE(calls->change_status(file, {.mode = 0400, .user = 6}).has_value());
}

TEST_CASE_FIXTURE(UncommittedCalls, "Nothing waits for a local file, or with --sync response") {
  const char* name = "a";
  SUBCASE("local") {
    name = "a.log";
  }
  SUBCASE("response") {
    calls.emplace(*host.tree, *host.shipper, SyncMode::response);
  }
  SUBCASE("a caller whose output is held") {
    calls.emplace(*host.tree, *host.shipper, SyncMode::commit,
                  CallerHooks{.mode = [] { return SyncMode::response; }});
  }
  const auto file = open(name, first_page(format::kRollbackJournal, 1), O_RDWR | O_SYNC);
  CHECK_FALSE(waits(*file, 200));
  CHECK(calls->sync(file->inode).has_value());
  CHECK(calls->flush(*file).has_value());
  CHECK(calls->rename(kRootInode, name, kRootInode, "b.log").has_value());
  CHECK(calls->unlink(kRootInode, "b.log").has_value());
}

}  // namespace
}  // namespace quorate::volume
