#include "tests/unit/example/counter_data.hpp"

#include <utility>

#include "base/data/value_bytes.hpp"
#include "base/files/disk.hpp"
#include "base/files/file.hpp"

namespace quorate::example {
namespace {

// The file begins with the digest of the rest, in hexadecimal.
constexpr std::size_t kDigestDigits = 32;

std::string encode_data(const CounterData& data) {
  std::string bytes;
  put_pair(bytes, data.meta ? encode_meta(*data.meta) : "",
           static_cast<std::int64_t>(data.counters.size()));
  data.counters.for_each([&](const std::string& name, std::int64_t count) {
    put_pair(bytes, name, count);
    return true;
  });
  data.outcomes.for_each([&](const std::string& key, const CounterOutcome& outcome) {
    put_pair(bytes, key, outcome.expires_us);
    value_bytes::put_number(bytes, outcome.bytes.size());
    bytes += outcome.bytes;
    return true;
  });
  return to_string(digest_of(bytes)) + bytes;
}

Result<CounterData> decode_data(std::string_view bytes) {
  const auto damaged = [] { return fail(ErrorCode::corrupt, "The file of counters is damaged."); };
  const std::string_view digest = bytes.substr(0, kDigestDigits);
  bytes.remove_prefix(digest.size());
  std::string_view name;
  std::int64_t left = 0;
  if (digest != to_string(digest_of(bytes)) || !take_pair(bytes, name, left)) return damaged();
  CounterData data;
  if (!name.empty()) {
    Result<ClusterMeta> meta = decode_meta(name);
    if (!meta) return fail(meta);
    data.meta = std::move(*meta);
  }
  for (std::int64_t count = 0; left > 0; --left) {
    if (!take_pair(bytes, name, count)) return damaged();
    data.counters.set(std::string(name), count);
  }
  for (std::int64_t expires_us = 0; !bytes.empty();) {
    std::string_view outcome;
    if (!take_pair(bytes, name, expires_us) || !value_bytes::take_bytes(bytes, outcome))
      return damaged();
    data.outcomes.set(std::string(name), {.expires_us = expires_us, .bytes = std::string(outcome)});
  }
  return data;
}

}  // namespace

void put_pair(std::string& bytes, std::string_view name, std::int64_t number) {
  value_bytes::put_number(bytes, name.size());
  bytes += name;
  value_bytes::put_number(bytes, static_cast<std::uint64_t>(number));
}

bool take_pair(std::string_view& bytes, std::string_view& name, std::int64_t& number) {
  std::uint64_t bits = 0;
  if (!value_bytes::take_bytes(bytes, name) || !value_bytes::take_number(bytes, bits)) return false;
  number = static_cast<std::int64_t>(bits);
  return true;
}

Result<void> save_data(const CounterData& data, const std::filesystem::path& file) {
  const std::filesystem::path partial = with_suffix(file, ".partial");
  const auto opened = system_disk().open(partial, Disk::Access::start_over);
  if (!opened) return fail(opened);
  Result<void> done = (*opened)->write(0, encode_data(data));
  if (done) done = (*opened)->sync();
  if (done) done = system_disk().rename(partial, file);
  return done ? system_disk().sync_directory(directory_of(file)) : done;
}

Result<CounterData> load_data(const std::filesystem::path& file) {
  const auto opened = system_disk().open(file, Disk::Access::read);
  if (!opened) return fail(opened);
  const Result<std::uint64_t> size = (*opened)->size();
  if (!size) return fail(size);
  std::string bytes;
  if (auto read = (*opened)->read(0, *size, bytes); !read) return fail(read);
  return decode_data(bytes);
}

}  // namespace quorate::example
