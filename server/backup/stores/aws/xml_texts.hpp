// Reads the small XML documents that Amazon's services respond with (expat).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate {

class XmlTexts {
 public:
  // Returns nullopt unless the document is well-formed, shallow and without a DTD.
  static std::optional<XmlTexts> parse(std::string_view xml);

  // Returns the texts of the elements whose path ends like this, such as "Contents/Key".
  std::vector<std::string> all(std::string_view path) const;
  // Returns the first of them, or an empty string.
  std::string first(std::string_view path) const;
  bool has(std::string_view path) const { return !all(path).empty(); }

 private:
  struct Element {
    // Such as "/Error/Code".
    std::string path;
    std::string text = {};
  };
  struct Reader;

  std::vector<Element> elements_;
};

}  // namespace quorate
