#include "server/http/url_text.hpp"

#include <boost/url/parse.hpp>

namespace quorate {

std::string url_without_secrets(const std::string& url) {
  const auto parts = boost::urls::parse_uri(url);
  if (!parts) return "a malformed URL";
  return std::string(parts->scheme()) + "://" + std::string(parts->encoded_host_and_port()) +
         std::string(parts->encoded_path());
}

}  // namespace quorate
