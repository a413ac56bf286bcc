#include "core/data/changes.hpp"

#include <doctest/doctest.h>

namespace quorate {
namespace {

// The kinds and lengths are written out, as release 0.2 has stored them.
std::string sample() {
  std::string out;
  const auto begin = [&out](char kind, char former) { out.append({kind, former}).append(7, '\0'); };
  const auto put = [&out](std::initializer_list<Value> values) {
    for (const Value& value : values) value_bytes::put(out, value);
  };
  begin(9, 96);
  out.append({1, 21}).append("CREATE TABLE t (a, b)");
  out.append({2, 1, 't', 1, 2});
  out += '\3';
  put({std::int64_t{7}, 1.5, "x"});
  begin(4, 99);
  out += '\3';
  put({std::int64_t{8}, Null{}, Blob{"b"}});
  begin(5, 98);
  out += '\1';
  put({std::int64_t{9}});
  out += '\1';
  put({"new"});
  begin(6, 97);
  put({std::int64_t{-1}});
  out += '\7';
  put({"t"});
  out += '\2';
  put({std::int64_t{5}, Null{}});
  return out;
}

TEST_CASE("the changes of release 0.2 are read") {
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
