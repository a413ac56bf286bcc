// fuzz_seeds FOLDER: writes the initial inputs of the fuzzers to FOLDER, with a directory for each
// fuzzer. Replaces existing directories, including the inputs that a fuzzer has added.
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "base/data/bytes.hpp"
#include "core/catalog/catalog_file.hpp"
#include "core/cluster/accounts.hpp"
#include "core/storage/file_log_store.hpp"
#include "core/wire/chunk_compression.hpp"
#include "core/wire/wire_codec.hpp"
#include "server/peer/peer_frame.hpp"
#include "tests/fuzz/record_form.hpp"
#include "tests/fuzz/sample_messages.hpp"
#include "tests/fuzz/sample_volume_messages.hpp"
#include "tests/sim/sim_disk.hpp"

namespace quorate {
namespace {

std::string frame(const std::string& payload) {
  const FrameHead head = frame_head(payload);
  return std::string(head.data(), head.size()) + payload;
}

void write(const std::filesystem::path& directory, std::size_t number, const std::string& bytes) {
  std::ofstream(directory / std::to_string(number), std::ios::binary) << bytes;
}

// A log that has been appended to, truncated and compacted, in both forms of fuzz_log_frames.cpp.
void write_log(const std::filesystem::path& directory) {
  const auto entry = [](Index index, Term term) {
    return Entry{.index = index, .term = term, .payload = std::make_shared<const std::string>("x")};
  };
  const std::vector<LogFrame> frames{
      {.owner = LogOwner{.instance = 1, .identity = {.cluster_id = "c", .node = "n1"}}},
      {.hard_state = HardState{.term = 1, .voted_for = "n1"},
       .entries = {entry(1, 1), entry(2, 1)}},
      {.truncate_from = 2, .entries = {entry(2, 2), entry(3, 2)}},
      {.base = LogBase{.position = {.index = 1, .term = 1}}, .entries = {entry(4, 3)}}};
  sim::Random random(1);
  sim::SimDisk disk(random);
  const auto ignore = [](LogOffset, bool, std::string_view) { return Result<void>(); };
  const auto segments =
      LogSegments::open("log", ignore, {.growth_bytes = 512, .disk = disk}).value();
  std::string contents(1, '\1');
  for (const LogFrame& each : frames) {
    const std::string content = encode(each);
    segments->append(content).value();
    contents += static_cast<char>(content.size()) + content;
  }
  write(directory, 0, '\0' + disk.content("log/0000000000000000.segment"));
  write(directory, 1, contents);
}

void write_record(const std::filesystem::path& directory, RecordForm form,
                  const std::string& bytes) {
  write(directory, static_cast<std::size_t>(form), static_cast<char>(form) + bytes);
}

// A catalog with a named, an unnamed and a deleted database, in all forms.
void write_catalog(const std::filesystem::path& directory) {
  const std::vector<CatalogChange> changes{
      {.id = 1, .name = "shop", .max_bytes = 4096, .has_webhooks = true, .clock_ms = 1},
      {.id = 2, .is_volume = true},
      {.kind = CatalogChange::Kind::drop, .id = 3}};
  StoredCatalog stored{.cluster_id = "c", .instance = 1, .lacking = {2}};
  for (const CatalogChange& change : changes) {
    Entry entry{.index = stored.catalog.position().index + 1, .term = 1};
    entry.kind = EntryKind::catalog;
    entry.database = change.id;
    entry.payload = std::make_shared<const std::string>(encode(change));
    stored.catalog.apply(entry).value();
  }
  sim::Random random(1);
  sim::SimDisk disk(random);
  write_catalog_file(disk, "node/catalog", stored).value();
  const std::string& file = disk.content("node/catalog");
  if (!file.starts_with(kCatalogFileStart)) std::abort();
  Decoder in(std::string_view(file).substr(kCatalogFileStart.size() + sizeof(std::uint64_t)));
  write_record(directory, RecordForm::catalog_change, encode(changes.front()));
  write_record(directory, RecordForm::catalog, stored.catalog.encode());
  write_record(directory, RecordForm::catalog_file, file);
  write_record(directory, RecordForm::catalog_file_body, in.get_string());
}

void write_all(const std::filesystem::path& directory) {
  for (const std::string name : {"fuzz_accounts", "fuzz_wire_codec", "fuzz_peer_frames",
                                 "fuzz_chunk_compression", "fuzz_log_frames"}) {
    std::filesystem::remove_all(directory / name);
    std::filesystem::create_directories(directory / name);
  }
  write_log(directory / "fuzz_log_frames");
  AccountsChange accounts{.version = 1, .users = {{"gone", std::nullopt}}};
  accounts.users["u"] = User{.name = "u", .tables = {{"t", Access::read}}, .password_hash = "h"};
  accounts.tokens["t"] = Token{.id = "t", .user = "u", .hash = "h", .expires_ms = 1};
  write_record(directory / "fuzz_accounts", RecordForm::accounts, encode(accounts));
  write_catalog(directory / "fuzz_accounts");
  const std::string cut_after_seven_bytes(1, '\6');
  std::size_t number = 0;
  std::string stream =
      cut_after_seven_bytes + frame(encode(PeerControl(HostedNodesUpdate{.nodes = {"w1", "w2"}})));
  for (const Message& message : sample_messages()) {
    const std::string bytes = encode(message);
    write(directory / "fuzz_wire_codec", number, bytes);
    write(directory / "fuzz_peer_frames", number, cut_after_seven_bytes + frame("") + frame(bytes));
    stream += frame(bytes);
    ++number;
  }
  stream += frame(encode(PeerControl(Goodbye{.code = "duplicate_node_id", .detail = "Two."})));
  write(directory / "fuzz_peer_frames", number, stream);
  for (const std::string& bytes : volume::sample_volume_messages())
    write(directory / "fuzz_wire_codec", number++, bytes);
  write(directory / "fuzz_chunk_compression", 0,
        compress_chunk(std::string(5'000, 'x')).value_or(""));
  write(directory / "fuzz_chunk_compression", 1,
        compress_chunk(stream + stream + stream).value_or(""));
}

}  // namespace
}  // namespace quorate

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: fuzz_seeds FOLDER\n";
    return 2;
  }
  quorate::write_all(argv[1]);
  return 0;
}
