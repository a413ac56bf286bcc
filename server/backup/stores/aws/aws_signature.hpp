// Signs requests to S3 ("AWS Signature Version 4"). libcurl's own signatures are not used, because
// its versions disagree about how a query is encoded.
#pragma once

#include <ctime>
#include <string>
#include <string_view>
#include <vector>

#include "server/backup/stores/aws/aws_credentials.hpp"

namespace quorate {

struct S3Request {
  std::string_view method;
  // Its path and its parameters are encoded as by url_encoded(), and each parameter has a `=`.
  std::string_view url;
  // SHA-256, in hexadecimal digits.
  std::string_view body_hash;
};

// Returns the headers that authenticate the request, Host among them, as "Name: value".
std::vector<std::string> signed_headers(const S3Request& request, const AwsKeys& keys,
                                        const std::string& region, std::time_t now);

// Return the raw bytes of the hash.
std::string sha256_bytes(std::string_view bytes);
std::string md5_bytes(std::string_view bytes);

}  // namespace quorate
