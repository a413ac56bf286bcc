// Ranks the encodings that a text may have if it is not Unicode. Only a reader can tell which one
// is right, so the result is for messages, not for decoding.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate {

struct EncodingCandidate {
  std::string_view name;
  // A few words of the text in that encoding, as UTF-8.
  std::string sample;
};

// Returns at most five, the likeliest first. `bytes` may end anywhere.
std::vector<EncodingCandidate> encoding_candidates(std::string_view bytes);

// Returns a sentence that names each with its sample.
std::string describe_candidates(const std::vector<EncodingCandidate>& candidates);

}  // namespace quorate
