#include "server/history/feeds/outgoing_text.hpp"

namespace quorate {

std::size_t OutgoingText::size() const {
  std::size_t bytes = own.size();
  for (const Splice& splice : splices) bytes += splice.shared->text.size();
  return bytes;
}

std::string_view OutgoingText::piece_at(std::size_t offset) const {
  for (const auto& [at, shared] : splices) {
    if (offset < at) return std::string_view(own).substr(offset, at - offset);
    if (offset - at < shared->text.size())
      return std::string_view(shared->text).substr(offset - at);
    offset -= shared->text.size();
  }
  return std::string_view(own).substr(offset);
}

void OutgoingText::append(std::shared_ptr<const SharedText> shared) {
  if (!shared->text.empty()) splices.push_back({.at = own.size(), .shared = std::move(shared)});
}

void OutgoingText::append(const OutgoingText& other) {
  for (const auto& [at, shared] : other.splices)
    splices.push_back({.at = own.size() + at, .shared = shared});
  own += other.own;
}

bool LargeTexts::admits(const std::string& key, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  std::erase_if(texts_, [](const auto& each) { return each.second.expired(); });
  return texts_.empty() || texts_.contains(key) || memory_.ask_for(bytes);
}

std::shared_ptr<const SharedText> LargeTexts::share(const std::string& key, std::size_t bytes,
                                                    bool is_forced,
                                                    const std::function<void(std::string&)>& make) {
  const std::lock_guard lock(mutex_);
  if (!is_forced && !admits(key, bytes)) return nullptr;
  std::shared_ptr<const SharedText> shared = texts_[key].lock();
  if (shared) return shared;
  std::string text;
  text.reserve(bytes + kLargeTextBytes);
  make(text);
  texts_[key] = shared = std::make_shared<const SharedText>(std::move(text), memory_);
  return shared;
}

}  // namespace quorate
