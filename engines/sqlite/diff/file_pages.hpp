// The pages of a database file, which another connection may write to meanwhile.
#pragma once

#include <filesystem>
#include <string>

#include "engines/sqlite/diff/database_image.hpp"
#include "engines/sqlite/pages/files/page_file.hpp"

namespace quorate::diff {

class FilePages final : public PageSource {
 public:
  explicit FilePages(const std::filesystem::path& file)
      : file_(file, pages::PageFile::Access::read) {}

  // Keeps the present state until release().
  void pin() {
    std::string first;
    file_.read(1, first);
    pages_ = format::field_at(first, format::kPageCountField);
  }
  void release() { file_.end_reading(); }

  PageNumber pages() const override { return pages_; }
  void read(PageNumber page, std::string& bytes) override { file_.read(page, bytes); }

 private:
  pages::PageFile file_;
  PageNumber pages_ = 0;
};

}  // namespace quorate::diff
