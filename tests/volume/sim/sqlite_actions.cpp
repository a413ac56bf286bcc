#include "tests/volume/sim/sqlite_actions.hpp"

#include "clients/fuse/wal_format.hpp"

namespace quorate::volume::simulation {
namespace {

constexpr WalLayout kSimulatedWal{.page_bytes = 4'096};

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

void write_transaction(Worker& worker, bool ends_blank) {
  Worker::OpenFile database = worker.open(worker.own_name("app.db"));
  Worker::OpenFile wal = worker.open(worker.own_name("app.db-wal"));
  worker.truncate(wal, 0);
  const std::string header = new_wal_header();
  worker.write(wal, 0, header);
  std::string valid = header.substr(kWalHeaderBytes - kFrameHeaderBytes);
  const auto frames = static_cast<std::uint32_t>(random().between(1, 3));
  for (std::uint32_t frame = 0; frame < frames; ++frame) {
    const bool is_commit = frame + 1 == frames;
    const std::string blank = big_endian_words({frame + 1, is_commit ? frames : 0, 0, 0, 0, 0});
    const std::string page = noise(kSimulatedWal.page_bytes);
    valid = mount::valid_frame_header(header, valid, std::string(blank).append(page));
    worker.write(wal, kSimulatedWal.offset_of(frame), is_commit && ends_blank ? blank : valid);
    wal.model->write(kSimulatedWal.offset_of(frame), valid);
    worker.write(wal, kSimulatedWal.page_of(frame).begin, page);
  }
  worker.acknowledge();
  worker.release(wal);
  worker.release(database);
}

void commit_by_write(Worker& worker, std::string_view ending, std::string_view bytes) {
  Worker::OpenFile file = worker.open(worker.own_name(ending));
  worker.write(file, 0, bytes);
  worker.acknowledge();
  worker.release(file);
}

}  // namespace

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
  commit_by_write(worker, "old.db-journal", noise(28));
}

void commit_without_journal(Worker& worker) {
  commit_by_write(worker, "bare.db", std::string("SQLite format 3") + '\0' + noise(496));
}

}  // namespace quorate::volume::simulation
