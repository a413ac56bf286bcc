#include "protocol/pages/page_list.hpp"

namespace quorate {

void put_pages(Encoder& out, const std::vector<NumberedPage>& pages) {
  out.put(static_cast<std::uint32_t>(pages.size()));
  for (const NumberedPage& page : pages) {
    out.put(page.number);
    out.put(std::string_view(page.bytes));
  }
}

std::vector<NumberedPage> get_pages(Decoder& in) {
  std::vector<NumberedPage> pages(in.get_count(2 * sizeof(std::uint32_t)));
  for (NumberedPage& page : pages)
    page = {.number = in.get<std::uint32_t>(), .bytes = in.get_string()};
  return pages;
}

std::size_t page_list_bytes(const std::vector<NumberedPage>& pages) {
  std::size_t bytes = sizeof(std::uint32_t);
  for (const NumberedPage& page : pages) bytes += 2 * sizeof(std::uint32_t) + page.bytes.size();
  return bytes;
}

}  // namespace quorate
