#include "clients/cli/migrations/migration_text.hpp"

#include <openssl/sha.h>

#include <array>
#include <boost/crc.hpp>

#include "base/json/base64.hpp"
#include "base/text/line_ends.hpp"
#include "base/text/text_decoder.hpp"
#include "base/util/digest.hpp"
#include "base/util/hex.hpp"
#include "clients/cli/migrations/migration_files.hpp"
#include "engines/common/value_digest.hpp"

namespace quorate {
namespace {

// Returns the first line end that is not in quotes.
std::string_view own_line_end(std::string_view sql, SqlDialect dialect) {
  SqlLexer lexer(sql, dialect);
  while (const SqlToken token = lexer.next_or_gap()) {
    if (!token.is_gap() || token.text.find_first_of("\r\n") == std::string_view::npos) continue;
    std::string_view rest = sql.substr(lexer.offset() - token.text.size());
    return take_line(rest).end;
  }
  return "\n";
}

// Turns CR LF into LF outside of quotes.
std::string with_lf_in_gaps(std::string_view sql, SqlDialect dialect) {
  std::string result;
  SqlLexer lexer(sql, dialect);
  while (const SqlToken token = lexer.next_or_gap()) {
    for (std::size_t at = lexer.offset() - token.text.size(); at < lexer.offset(); ++at) {
      if (!token.is_gap() || !sql.substr(at).starts_with("\r\n")) result += sql[at];
    }
  }
  return result;
}

// An editor or git converts the line ends inside of strings too, so they are converted back, as the
// sqlite3 shell does. Line ends of another kind than the file's are data.
std::string with_own_ends_as_lf(std::string_view sql, SqlDialect dialect) {
  const std::string_view own = own_line_end(sql, dialect);
  if (own == "\n") return with_lf_in_gaps(sql, dialect);
  // Among lines with LF, it is not certain that a CR is meant to end a comment.
  if (own == "\r" && sql.find('\n') < sql.size() - 1) return std::string(sql);
  std::string result;
  while (!sql.empty()) {
    const TextLine line = take_line(sql);
    result.append(line.text).append(line.end == own ? "\n" : line.end);
  }
  return result;
}

std::string checksum_of(MigrationChecksum kind, std::string_view bytes) {
  if (kind == MigrationChecksum::digest) {
    ValueDigest digest;
    digest.add_text(bytes);
    return to_string(digest.finish());
  }
  if (kind == MigrationChecksum::crc32) {
    const std::string joined = with_line_ends(bytes, "");
    boost::crc_32_type crc;
    crc.process_bytes(joined.data(), joined.size());
    return std::to_string(static_cast<std::int32_t>(crc.checksum()));
  }
  const auto* const data = reinterpret_cast<const unsigned char*>(bytes.data());
  std::array<unsigned char, SHA384_DIGEST_LENGTH> hash{};
  std::string text;
  if (kind == MigrationChecksum::sha384) {
    SHA384(data, bytes.size(), hash.data());
    append_base64(text, {reinterpret_cast<const char*>(hash.data()), hash.size()});
    return text;
  }
  SHA256(data, bytes.size(), hash.data());
  return to_hex({reinterpret_cast<const char*>(hash.data()), SHA256_DIGEST_LENGTH});
}

}  // namespace

Result<std::string> decode_migration(std::string_view bytes, const std::string& encoding) {
  Result<std::string> text = decode_text(bytes, {.option = EncodingOption::flag});
  if (text || encoding.empty()) return text;
  return decode_text(bytes, {.encoding = encoding, .option = EncodingOption::flag});
}

Result<MigrationText> MigrationText::read(const Migration& migration, const std::string& encoding,
                                          SqlDialect dialect) {
  Result<std::string> bytes = read_migration_bytes(migration.path);
  if (!bytes) return fail(bytes);
  MigrationText file;
  file.bytes_ = std::move(*bytes);
  file.text_ = decode_migration(file.bytes_, encoding);
  if (file.text_) file.text_ = with_own_ends_as_lf(*file.text_, dialect);
  if (file.text_) file.identity_ = *file.text_;
  return file;
}

void MigrationText::identify_by(std::string text) {
  if (text == identity_) return;
  bytes_ = text;
  identity_ = std::move(text);
}

std::string MigrationText::digest() const {
  return checksum_of(MigrationChecksum::digest, identity_ ? with_line_ends(*identity_) : bytes_);
}

bool MigrationText::matches(MigrationChecksum kind, const std::string& checksum) const {
  if (checksum_of(kind, bytes_) == checksum) return true;
  if (!identity_) return false;
  for (const char* const mark : {"", "\xEF\xBB\xBF"}) {
    for (const char* const end : {"\n", "\r\n", "\r"}) {
      if (checksum_of(kind, mark + with_line_ends(*identity_, end)) == checksum) return true;
    }
  }
  return false;
}

}  // namespace quorate
