// fuzz_seeds FOLDER: writes the initial inputs of the fuzzers to FOLDER, with a directory for each
// fuzzer. Replaces existing directories, including the inputs that a fuzzer has added.
#include <filesystem>
#include <fstream>
#include <iostream>

#include "core/cluster/accounts.hpp"
#include "core/wire/chunk_compression.hpp"
#include "core/wire/wire_codec.hpp"
#include "server/peer/peer_frame.hpp"
#include "tests/fuzz/sample_messages.hpp"

namespace quorate {
namespace {

std::string frame(const std::string& payload) {
  const FrameHead head = frame_head(payload);
  return std::string(head.data(), head.size()) + payload;
}

void write(const std::filesystem::path& directory, std::size_t number, const std::string& bytes) {
  std::ofstream(directory / std::to_string(number), std::ios::binary) << bytes;
}

void write_all(const std::filesystem::path& directory) {
  for (const std::string name :
       {"fuzz_accounts", "fuzz_wire_codec", "fuzz_peer_frames", "fuzz_chunk_compression"}) {
    std::filesystem::remove_all(directory / name);
    std::filesystem::create_directories(directory / name);
  }
  AccountsChange accounts{.version = 1, .users = {{"gone", std::nullopt}}};
  accounts.users["u"] = User{.name = "u", .tables = {{"t", Access::read}}, .password_hash = "h"};
  accounts.tokens["t"] = Token{.id = "t", .user = "u", .hash = "h", .expires_ms = 1};
  write(directory / "fuzz_accounts", 0, encode(accounts));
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
