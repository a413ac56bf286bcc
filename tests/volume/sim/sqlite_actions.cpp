#include "tests/volume/sim/sqlite_actions.hpp"

#include <array>
#include <map>
#include <utility>

#include "engines/sqlite/format/rollback_journal.hpp"
#include "engines/sqlite/format/wal_format.hpp"

namespace quorate::volume::simulation {
namespace {

constexpr format::WalLayout kSimulatedWal{.page_bytes = 4'096};

std::string big_endian_words(const std::vector<std::uint32_t>& words) {
  std::string bytes;
  for (const std::uint32_t word : words) {
    for (const int shift : {24, 16, 8, 0}) bytes += static_cast<char>(word >> shift);
  }
  return bytes;
}

std::string new_wal_header() {
  const auto salt = static_cast<std::uint32_t>(random().next());
  const std::vector<std::uint32_t> words{0x377f0683, 3'007'000, kSimulatedWal.page_bytes,
                                         0,          salt,      ~salt};
  std::uint32_t first = 0;
  std::uint32_t second = 0;
  for (std::size_t place = 0; place < words.size(); place += 2) {
    first += words.at(place) + second;
    second += words.at(place + 1) + first;
  }
  return big_endian_words(words) + big_endian_words({first, second});
}

// Changes a few bytes of the database's first pages. Returns them, by their offsets.
std::map<std::size_t, std::string> write_frames(Worker& worker, Worker::OpenFile& wal,
                                                std::string database, bool ends_blank) {
  const std::string header = wal.model->bytes.substr(0, format::kWalHeaderBytes);
  std::string valid = header.substr(format::kWalHeaderBytes - format::kFrameHeaderBytes);
  database += noise(3UL * kSimulatedWal.page_bytes);
  std::map<std::size_t, std::string> pages;
  const auto frames = static_cast<std::uint32_t>(random().between(1, 3));
  for (std::uint32_t frame = 0; frame < frames; ++frame) {
    const bool is_commit = frame + 1 == frames;
    const auto number = static_cast<std::uint32_t>(random().between(1, 3));
    const std::string blank = big_endian_words({number, is_commit ? 3U : 0U, 0, 0, 0, 0});
    const std::size_t home = std::size_t{number - 1} * kSimulatedWal.page_bytes;
    database.replace(home + random().between(0, 4'000), 20, noise(20));
    const std::string& page = pages[home] = database.substr(home, kSimulatedWal.page_bytes);
    valid = format::valid_frame_header(header, valid, std::string(blank).append(page));
    worker.write(wal, kSimulatedWal.offset_of(frame), is_commit && ends_blank ? blank : valid);
    wal.model->write(kSimulatedWal.offset_of(frame), valid);
    worker.write(wal, kSimulatedWal.page_of(frame).begin, page);
  }
  worker.acknowledge();
  return pages;
}

// One write makes two changes: it replaces the header, and then drops the old frames.
void restart_wal(Worker& worker, Worker::OpenFile& wal) {
  const std::string header = new_wal_header();
  wal.model->write(0, header);
  worker.expect_halfway();
  if (const std::size_t size = wal.model->bytes.size(); size > kBlockBytes)
    wal.model->write(kBlockBytes, std::string(size - kBlockBytes, '\0'));
  worker.write(wal, 0, header);
}

void write_transaction(Worker& worker, bool ends_blank) {
  Worker::OpenFile database = worker.open(worker.own_name("app.db"));
  Worker::OpenFile wal = worker.open(worker.own_name("app.db-wal"));
  worker.truncate(wal, 0);
  worker.write(wal, 0, new_wal_header());
  const auto pages = write_frames(worker, wal, database.model->bytes, ends_blank);
  if (!ends_blank && random().chance(500)) {
    for (const auto& [home, page] : pages) worker.write(database, home, page);
    restart_wal(worker, wal);
    write_frames(worker, wal, database.model->bytes, false);
  }
  worker.release(wal);
  worker.release(database);
}

// The next owner must find it without its last byte, so that SQLite rolls the journal back.
void name_super_journal(Worker& worker, Worker::OpenFile& journal) {
  const std::string path = "/elsewhere/first.db-mj0123459AB";
  const std::string trailer = path +
                              big_endian_words({static_cast<std::uint32_t>(path.size()), 0}) +
                              std::string(format::kRollbackMagic);
  const std::size_t offset = journal.model->bytes.size() - trailer.size();
  journal.model->write(offset, trailer);
  journal.model->bytes.back() = '\0';
  worker.must([&] { return worker.calls.write(*journal.handle, offset, trailer); });
}

// As the journal modes PERSIST, TRUNCATE and DELETE do.
void end_journal(Worker& worker, Worker::OpenFile& journal) {
  if (random().chance(400))
    return worker.write(journal, 0, std::string(random().between(1, 28), '\0'));
  if (random().chance(500)) return worker.truncate(journal, 0);
  const std::string name = worker.own_name("old.db-journal");
  worker.files.erase(name);
  worker.must([&] { return worker.calls.unlink(kRootInode, name); });
}

void commit_by_write(Worker& worker, std::string_view ending, std::string_view bytes) {
  Worker::OpenFile file = worker.open(worker.own_name(ending));
  worker.write(file, 0, bytes);
  worker.acknowledge();
  worker.release(file);
}

// A database of one page, whose WAL and index only the host's mirror reads.
class PassedDatabase {
 public:
  PassedDatabase(Worker& worker, const std::string& name)
      : worker_(worker), database_(worker.open(name)), wal_(worker.open(name + "-wal")) {
    checkpoint();
    worker.truncate(wal_, 0);
    publish(0);
    const auto reader_of = [](const std::shared_ptr<ModelFile>& file) {
      return [file](std::uint64_t at, std::size_t size) -> OrErrno<std::string> {
        const bool has_frames = size > kSimulatedWal.page_bytes;
        if (random().chance(has_frames ? 400 : 100))
          sleep_us(random().between(0, has_frames ? 60 * kMs : 200));
        return file->bytes.substr(std::min(at, file->bytes.size()), size);
      };
    };
    worker.calls.mirrors().follow(wal_.handle->inode, reader_of(backing_), reader_of(index_));
  }

  void commit() {
    if (wal_.model->bytes.empty()) {
      publish(0);
      worker_.call([this] { backing_->write(0, new_wal_header()); });
      valid_ = backing_->bytes.substr(format::kWalHeaderBytes - format::kFrameHeaderBytes,
                                      format::kFrameHeaderBytes);
    }
    std::string page = noise(kSimulatedWal.page_bytes);
    const auto end = frames_ + static_cast<std::uint32_t>(random().between(1, 3));
    for (std::uint32_t frame = frames_; frame < end; ++frame) {
      page.replace(random().between(0, 4'000), 20, noise(20));
      const std::string blank = big_endian_words({1, frame + 1 == end ? 1U : 0U, 0, 0, 0, 0});
      valid_ = format::valid_frame_header(backing_->bytes.substr(0, format::kWalHeaderBytes),
                                          valid_, blank + page);
      const std::string bytes = (random().chance(100) ? blank : valid_) + page;
      worker_.call([&] { backing_->write(kSimulatedWal.offset_of(frame), bytes); });
    }
    wal_.model->bytes = page;
    worker_.call([&] { publish(end); });
  }

  // The next commit restarts the WAL.
  void checkpoint() {
    if (!wal_.model->bytes.empty())
      worker_.write(database_, 0, std::exchange(wal_.model->bytes, {}));
  }

  // Where calls wait, only an fsync tells of a commit.
  void acknowledge() {
    if (worker_.application.mode() != SyncMode::response)
      worker_.must([this] { return worker_.calls.sync(wal_.handle->inode); });
    worker_.acknowledge();
  }

  void close() {
    worker_.calls.mirrors().unfollow(wal_.handle->inode);
    worker_.release(wal_);
    worker_.release(database_);
  }

 private:
  void publish(std::uint32_t frames) {
    frames_ = frames;
    const std::array<std::uint32_t, 12> words{3'007'000, 0, ++changes_, 0, frames};
    index_->bytes.assign(reinterpret_cast<const char*>(words.data()), sizeof(words));
    constexpr std::size_t kSaltsInWal = 16;
    constexpr std::size_t kSaltsInIndex = 32;
    if (frames > 0) index_->bytes.replace(kSaltsInIndex, 8, backing_->bytes, kSaltsInWal, 8);
  }

  Worker& worker_;
  Worker::OpenFile database_;
  Worker::OpenFile wal_;
  std::shared_ptr<ModelFile> backing_ = std::make_shared<ModelFile>();
  std::shared_ptr<ModelFile> index_ = std::make_shared<ModelFile>();
  std::string valid_;
  std::uint32_t frames_ = 0;
  std::uint32_t changes_ = 0;
};

}  // namespace

void commit_to_passed_wals(Worker& worker) {
  std::array databases{PassedDatabase(worker, worker.own_name("a-passed.db")),
                       PassedDatabase(worker, worker.own_name("b-passed.db"))};
  do {
    PassedDatabase& database = databases.at(random().between(0, 1));
    database.commit();
    if (random().chance(200)) database.checkpoint();
    if (random().chance(300)) database.acknowledge();
  } while (random().chance(800));
  for (PassedDatabase& database : databases) database.close();
}

void commit_to_wal(Worker& worker) {
  write_transaction(worker, false);
}

void commit_blank_frame(Worker& worker) {
  write_transaction(worker, true);
}

void commit_to_encrypted_wal(Worker& worker) {
  commit_by_write(worker, "secret.db-wal", noise(1'000));
}

void commit_by_journal_header(Worker& worker) {
  if (random().chance(300)) return commit_by_write(worker, "old.db-journal", noise(28));
  Worker::OpenFile database = worker.open(worker.own_name("old.db"));
  Worker::OpenFile journal = worker.open(worker.own_name("old.db-journal"));
  worker.write(journal, 0, big_endian_words({0, 0, 0, 1, 1, 512, 512}) + noise(996));
  const bool has_super_journal = random().chance(400);
  if (has_super_journal) name_super_journal(worker, journal);
  worker.must([&] { return worker.calls.sync(journal.handle->inode); });
  worker.write(journal, 0, big_endian_words({0xd9d505f9, 0x20a163d7, 1}));
  worker.write(database, 0, noise(512));
  worker.must([&] { return worker.calls.sync(database.handle->inode); });
  // It is deleted now, on another file system.
  if (has_super_journal) worker.acknowledge();
  end_journal(worker, journal);
  worker.acknowledge();
  worker.release(journal);
  worker.release(database);
}

void commit_without_journal(Worker& worker) {
  commit_by_write(worker, "bare.db", std::string("SQLite format 3") + '\0' + noise(496));
}

}  // namespace quorate::volume::simulation
