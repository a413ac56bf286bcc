#include "core/data/changes.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

std::string sample() {
  ChangesWriter out;
  out.schema(96);
  out.definition("CREATE TABLE t (a, b)");
  out.table("t", 1, 2);
  out.insert();
  for (const Value& value : {Value(std::int64_t{7}), Value(1.5), Value("x")})
    value_bytes::put(out.bytes(), value);
  out.replace(99, 3);
  for (const Value& value : {Value(std::int64_t{8}), Value(), Value(Blob{"b"})})
    value_bytes::put(out.bytes(), value);
  out.update(98, 1);
  value_bytes::put(out.bytes(), std::int64_t{9});
  value_bytes::put_number(out.bytes(), 1);
  value_bytes::put_text(out.bytes(), "new");
  out.remove(97);
  value_bytes::put(out.bytes(), std::int64_t{-1});
  std::string name;
  value_bytes::put_text(name, "t");
  std::string values;
  value_bytes::put(values, std::int64_t{5});
  value_bytes::put_null(values);
  out.sequence(name, 2, values);
  return out.take();
}

TEST_CASE("changes come back as they went") {
  const std::string bytes = sample();
  ChangesReader reader(bytes);
  const Change& change = reader.change();
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::schema);
  CHECK(change.former == 96);
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::definition);
  CHECK(change.text == "CREATE TABLE t (a, b)");
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::table);
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::insert);
  CHECK(change.text == "t");
  CHECK(change.key == std::vector<ValueView>{std::int64_t{7}});
  CHECK(change.row == std::vector<ValueView>{1.5, std::string_view("x")});
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::replace);
  CHECK(change.former == 99);
  CHECK(change.changed == 3);
  CHECK(change.row == std::vector<ValueView>{Null{}, BlobView{"b"}});
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::update);
  CHECK(change.places == std::vector<std::uint64_t>{1});
  CHECK(change.row == std::vector<ValueView>{std::string_view("new")});
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::remove);
  CHECK(change.key == std::vector<ValueView>{std::int64_t{-1}});
  REQUIRE(reader.next());
  CHECK(change.kind == ChangeKind::sequence);
  CHECK(change.key == std::vector<ValueView>{std::string_view("t")});
  CHECK(change.row == std::vector<ValueView>{std::int64_t{5}, Null{}});
  CHECK_FALSE(reader.next());
  CHECK_FALSE(reader.failed());
}

TEST_CASE("no shortened or altered changes do more than fail") {
  const std::string bytes = sample();
  const auto read = [](std::string_view changes) {
    ChangesReader reader(changes);
    int records = 0;
    while (reader.next()) ++records;
    return std::pair(records, reader.failed());
  };
  for (std::size_t size = 0; size < bytes.size(); ++size)
    CHECK(read(std::string_view(bytes).substr(0, size)).first < 8);
  for (std::size_t at = 0; at < bytes.size(); ++at) {
    std::string altered = bytes;
    altered[at] = static_cast<char>(altered[at] ^ 0xFF);
    // Sanitizers detect invalid memory accesses.
    static_cast<void>(read(altered));
  }
}

}  // namespace
}  // namespace quorate
