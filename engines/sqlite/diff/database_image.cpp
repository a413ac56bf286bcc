#include "engines/sqlite/diff/database_image.hpp"
#include <algorithm>

namespace quorate::diff {

DatabaseImage::DatabaseImage(PageSource& source, const Pulse& pulse)
    : source_(source), pulse_(pulse) {
  constexpr std::size_t kEncodingField = 56;
  constexpr std::size_t kUserVersionField = 60;
  constexpr std::size_t kMinUsableBytes = 480;
  if (source.pages() == 0) return;
  std::string first;
  source.read(1, first);
  if (!format::has_sqlite_magic(first)) throw UnreadableDatabase("it is encrypted, or no database");
  layout_ = pages::layout_of(first, 0);
  if (layout_.page_bytes != first.size() || layout_.usable_bytes < kMinUsableBytes)
    throw UnreadableDatabase("its page size is not valid");
  if (pages() == 0 || !format::has_current_page_count(first)) layout_.pages = source.pages();
  if (pages() > source.pages()) throw UnreadableDatabase("it is incomplete");
  if (pages() > kMaxPages)
    throw UnreadableDatabase("it has more than " + std::to_string(kMaxPages) + " pages");
  encoding_ =
      static_cast<StoredEncoding>(std::max(format::field_at(first, kEncodingField) & 3U, 1U) - 1);
  user_version_ = static_cast<std::int32_t>(format::field_at(first, kUserVersionField));
}

std::uint32_t DatabaseImage::schema_cookie() const {
  std::string first;
  read(1, first);
  return format::field_at(first, format::kSchemaCookieField);
}

void DatabaseImage::read(PageNumber page, std::string& bytes) const {
  pulse_();
  if (page == 0 || page > pages())
    throw UnreadableDatabase("page " + std::to_string(page) + " is missing");
  source_.read(page, bytes);
}

}  // namespace quorate::diff
