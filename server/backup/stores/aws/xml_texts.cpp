#include "server/backup/stores/aws/xml_texts.hpp"

#include <expat.h>

#include <memory>
#include <new>

namespace quorate {

// Takes the events of expat, which may go on for a moment after it was stopped.
struct XmlTexts::Reader {
  static constexpr std::size_t kMostPathBytes = 256;
  static constexpr std::size_t kMostElements = 100'000;

  static void begin(void* data, const char* name, const char**) {
    auto& self = *static_cast<Reader*>(data);
    const std::string path = (self.open.empty() ? "" : self.open.back().path) + "/" + name;
    if (path.size() > kMostPathBytes || self.texts.elements_.size() > kMostElements)
      XML_StopParser(self.parser, XML_FALSE);
    self.open.push_back({.path = path});
  }
  static void end(void* data, const char*) {
    auto& self = *static_cast<Reader*>(data);
    self.texts.elements_.push_back(std::move(self.open.back()));
    self.open.pop_back();
  }
  static void add_text(void* data, const char* text, int size) {
    static_cast<Reader*>(data)->open.back().text.append(text, static_cast<std::size_t>(size));
  }
  static void refuse(void* data, const char*, const char*, const char*, int) {
    XML_StopParser(static_cast<Reader*>(data)->parser, XML_FALSE);
  }

  XML_Parser parser;
  std::vector<Element> open = {};
  XmlTexts texts = {};
};

std::optional<XmlTexts> XmlTexts::parse(std::string_view xml) {
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser(
      XML_ParserCreate(nullptr), XML_ParserFree);
  if (!parser) throw std::bad_alloc();
  Reader reader{.parser = parser.get()};
  XML_SetUserData(parser.get(), &reader);
  XML_SetElementHandler(parser.get(), Reader::begin, Reader::end);
  XML_SetCharacterDataHandler(parser.get(), Reader::add_text);
  XML_SetStartDoctypeDeclHandler(parser.get(), Reader::refuse);
  if (XML_Parse(parser.get(), xml.data(), static_cast<int>(xml.size()), XML_TRUE) != XML_STATUS_OK)
    return std::nullopt;
  return std::move(reader.texts);
}

std::vector<std::string> XmlTexts::all(std::string_view path) const {
  const std::string end = "/" + std::string(path);
  std::vector<std::string> texts;
  for (const Element& element : elements_) {
    if (element.path.ends_with(end)) texts.push_back(element.text);
  }
  return texts;
}

std::string XmlTexts::first(std::string_view path) const {
  const std::vector<std::string> texts = all(path);
  return texts.empty() ? "" : texts.front();
}

}  // namespace quorate
