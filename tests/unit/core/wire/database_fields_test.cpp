// Tests the fields that name a database.
#include <doctest/doctest.h>

#include "core/wire/wire_codec.hpp"
#include "core/wire/wire_fields.hpp"
#include "tests/fuzz/sample_messages.hpp"

namespace quorate {
namespace {

std::string entry_bytes(EntryKind kind, DatabaseId database) {
  Encoder out;
  wire::Writer writer(out);
  writer(Entry{.index = 1,
               .term = 2,
               .kind = kind,
               .payload = std::make_shared<const std::string>("p"),
               .database = database});
  return out.take();
}

std::optional<Entry> entry_from(const std::string& bytes) {
  Decoder in(bytes);
  wire::Reader reader(in);
  Entry read;
  reader(read);
  return in.failed() || !in.at_end() ? std::nullopt : std::optional(read);
}

Message passed_on(MessageBody body) {
  const Message message{.from = "n1", .to = "n2", .body = std::move(body), .database = 7};
  return decode_message(encode(message)).value();
}

TEST_CASE("an entry of main names no database") {
  Encoder out;
  out.put(std::uint64_t{1});
  out.put(std::uint64_t{2});
  out.put(static_cast<std::uint8_t>(EntryKind::accounts));
  out.put(std::string_view("p"));
  const std::string former = out.take();
  CHECK(entry_bytes(EntryKind::accounts, kMainDatabase) == former);
  CHECK(entry_from(former).value().database == kMainDatabase);
}

TEST_CASE("an entry keeps its database, and has only the kinds that this can have") {
  for (const EntryKind kind : {EntryKind::noop, EntryKind::batch, EntryKind::barrier,
                               EntryKind::restore, EntryKind::catalog}) {
    const Entry read = entry_from(entry_bytes(kind, ~DatabaseId{0})).value();
    CHECK(read.kind == kind);
    CHECK(read.database == ~DatabaseId{0});
    CHECK(*read.payload == "p");
  }
  for (const EntryKind kind : {EntryKind::mode, EntryKind::membership, EntryKind::accounts})
    CHECK_FALSE(entry_from(entry_bytes(kind, 7)));
  CHECK_FALSE(entry_from(entry_bytes(EntryKind::catalog, kMainDatabase)));

  // The id follows the index, the term and the kind.
  std::string names_main = entry_bytes(EntryKind::batch, 7);
  names_main.at(17) = 0;
  CHECK_FALSE(entry_from(names_main));
}

TEST_CASE("messages and calls name their database") {
  const Call call{.id = 1, .body = OutcomeCall{.key = "k"}, .database = 8};
  CHECK(passed_on(call).database == 7);
  CHECK(std::get<Call>(passed_on(call).body).database == 8);
}

TEST_CASE("a page of databases keeps its fields") {
  const Message reply = passed_on(sample_replies().back());
  const auto page = std::get<DatabasePage>(std::get<CallReply>(reply.body).answer.value());
  CHECK(page.databases == std::vector{sample_database()});
  CHECK(page.has_more);
  CHECK(page.main_bytes == 6);
}

TEST_CASE("the text of a membership changes only with the first further database") {
  Membership membership = sample_membership();
  const std::string former = to_text(membership);
  CHECK(parse_membership(former).value().format == ClusterFormat::pages);
  membership.format = ClusterFormat::databases;
  CHECK(to_text(membership) == former + "databases\n");
  CHECK(parse_membership(to_text(membership)).value() == membership);
}

}  // namespace
}  // namespace quorate
