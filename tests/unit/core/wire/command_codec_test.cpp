// Tests that commands have the bytes and sizes of release 1.0, which knows them as statements. The
// expected values are the output of that release's codec.
#include "core/wire/command_codec.hpp"

#include <doctest/doctest.h>

#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/util/hex.hpp"
#include "core/commands/page_command.hpp"
#include "core/services/submission.hpp"
#include "core/wire/transaction_codec.hpp"
#include "core/wire/wire_codec.hpp"
#include "tests/fuzz/sample_messages.hpp"

namespace quorate {
namespace {

constexpr std::uint8_t kFormatOfRelease10 = 22;

// The digest of a request under an idempotency key is computed from these bytes.
std::string statements_hex(const Transaction& transaction) {
  Encoder out;
  put_statements(out, transaction);
  return to_hex(out.take());
}

std::string forwarding_call(const Transaction& sent, std::uint8_t version = kFormatOfRelease10) {
  return encode({.from = "n1", .to = "n2", .body = Call{.body = WriteCall{.transaction = sent}}},
                version);
}

Transaction after_forwarding(const Transaction& sent, std::uint8_t version = kFormatOfRelease10) {
  const Result<Message> message = decode_message(forwarding_call(sent, version));
  REQUIRE(message.has_value());
  return std::get<WriteCall>(std::get<Call>(message->body).body).transaction;
}

// `counted_bytes` is what limits count beyond an empty statement.
void check_released(const Command::Body& body, std::size_t counted_bytes, const std::string& hex) {
  const Transaction sent = command_transaction(body);
  const Transaction bare{.statements = std::vector<Statement>(1)};
  for (const Transaction& each : {sent, after_forwarding(sent)}) {
    REQUIRE(has_commands(each));
    CHECK(each.statements.front().command->body.index() == body.index());
    CHECK(each.statements.front().sql.empty());
    CHECK(statements_hex(each) == hex);
    CHECK(size_of(each) - size_of(bare) == counted_bytes);
  }
}

TEST_CASE("settings and notes are written, read and counted as by release 1.0") {
  check_released(sample_settings_command(), 110,
                 "010000000b0000007365745f686973746f727901000000043b0000000300000000000000"
                 "040000000000000001020000000000000001000000010000006101000000000000000100"
                 "0000010000006205000000000000000000000000000000000000000000");
  check_released(NoteCommand{"k", "v"}, 98,
                 "01000000100000007365745f686973746f72795f6e6f74650200000003010000006b0401"
                 "000000760000000000000000000000000000");
  check_released(NoteCommand{"k"}, 97,
                 "01000000100000007365745f686973746f72795f6e6f74650200000003010000006b0000"
                 "00000000000000000000000000");
}

TEST_CASE("an undo is written, read and counted as by release 1.0") {
  check_released(sample_undo_command(), 126,
                 "0100000004000000756e646f02000000042a000000000101000000740100000000000000"
                 "020000000300000000000000010100000061040000000000000001010100000000000000"
                 "0000000000000000000000000000");
}

TEST_CASE("a mount's steps are written, read and counted as by release 1.0") {
  check_released(sample_page_step(), 147,
                 "010000000b00000077726974655f70616765730100000004600000000301000000000000"
                 "000200000000000000010300000000000000040000000000000000010105000000000000"
                 "000600000000000000070000000000000008000000000000000200000001000000030000"
                 "006f6e6509000000040000006e696e650000000000000000000000000000");
  const PageStepHead own{
      .action = PageAction::own, .mount = 1, .lock = 2, .new_owner = {3, 4, "h"}};
  check_released(PageStep{.head = own}, 125,
                 "010000000b00000077726974655f706167657301000000044a0000000500000000000000"
                 "000100000000000000000000000000000000020000000000000000000000000000000000"
                 "000000000000000000030000000000000004000000010000006800000000000000000000"
                 "0000000000000000");
}

TEST_CASE("a step of a volume is one BLOB") {
  const Transaction sent =
      after_forwarding(command_transaction(volume::VolumeStep{volume::MoveStep{7}}));
  CHECK(first_command<volume::VolumeStep>(sent) != nullptr);
  CHECK(statements_hex(sent) ==
        "010000000c00000077726974655f766f6c756d65010000000409000000040700000000000000"
        "0000000000000000000000000000");
}

TEST_CASE("a command that continues a transaction is forwarded as by release 1.0") {
  Transaction sent = page_command(sample_page_step());
  sent.id = "t";
  sent.lock = LockStep::continuation(4, {5, 6});
  sent.statements.front().repetition = Repetition{.clock_ms = 1, .seed = 2};
  CHECK(to_hex(forwarding_call(sent)) ==
        "16020000006e31020000006e3200000000000000000b0000000000000000000000000000"
        "00000000000000000000000100000074020000001200000053454c4543542027636f6e74"
        "696e7565642700000000000000000000000000000000000c000000000000000000000000"
        "00000000050000000000000006000000000000000b00000077726974655f706167657301"
        "000000046000000003010000000000000002000000000000000103000000000000000400"
        "000000000000000101050000000000000006000000000000000700000000000000080000"
        "00000000000200000001000000030000006f6e6509000000040000006e696e6500000000"
        "000000000000000000040100000000000000020000000000000000000000000004000000"
        "00000000000100000000010000000000000000ffffffffffffff7f000000000000000000"
        "000000000000000000000000000000000000000000000000000000000000000000000000"
        "000000000000000000000000");
  const Transaction read = after_forwarding(sent);
  CHECK(read.lock == sent.lock);
  CHECK(is_only_tried(read));
  CHECK(keeps_lock(read));
  CHECK(forwarding_call(read) == forwarding_call(sent));
}

TEST_CASE("an unknown or malformed command does not damage its message") {
  const auto check = [](const std::string& name, Row arguments, UnreadableCommand::Topic topic) {
    const Transaction sent = command_transaction(
        UnreadableCommand{.name = name, .arguments = {.positional = std::move(arguments)}});
    const Transaction read = after_forwarding(sent);
    const auto* const command = first_command<UnreadableCommand>(read);
    REQUIRE(command != nullptr);
    CHECK(command->topic == topic);
    CHECK(is_page_command(read) == (name == "write_pages"));
    CHECK(statements_hex(read) == statements_hex(sent));
  };
  check("later", {Blob{"x"}}, UnreadableCommand::Topic::other);
  check("set_history", {Blob{"x"}}, UnreadableCommand::Topic::history);
  check("set_history_note", {Blob{"x"}}, UnreadableCommand::Topic::history);
  check("undo", {Blob{"x"}}, UnreadableCommand::Topic::other);
  check("undo", {Blob{"\1\1"}, Null{}, Null{}}, UnreadableCommand::Topic::other);
  check("write_pages", {Blob{"x"}}, UnreadableCommand::Topic::pages);
}

TEST_CASE("a client's statement with the name of a command stays SQL") {
  const Transaction read = after_forwarding(
      {.statements = {{.sql = "set_history", .parameters = {.positional = {Blob{"rows"}}}}}});
  CHECK_FALSE(has_commands(read));
  CHECK(read.statements.front().sql == "set_history");
}

}  // namespace
}  // namespace quorate
