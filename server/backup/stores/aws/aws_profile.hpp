// The settings that Amazon's tools share: variables of the environment, and a profile in the files
// ~/.aws/config and ~/.aws/credentials ("AWS SDKs and Tools Reference Guide").
#pragma once

#include <map>
#include <string>

#include "base/util/error.hpp"

namespace quorate {

// Returns the variable's value, or an empty string.
std::string aws_variable(const char* name);

class AwsProfile {
 public:
  using Values = std::map<std::string, std::string>;

  // Reads the profile that AWS_PROFILE names, or the default one. Blocks. Errors: io_error,
  // malformed_request (the profile or its `services` section does not exist).
  static Result<AwsProfile> read();

  const std::string& name() const { return name_; }
  // Returns the profile's value, or an empty string. One that is nested below `s3` wins.
  std::string value(const std::string& key) const;
  // The same, unless the variable is set.
  std::string setting(const char* variable, const std::string& key) const;
  // Returns the profile's endpoint_url for a service such as "sts", or an empty string.
  std::string endpoint(const std::string& service) const;
  // By default, us-east-1.
  std::string region() const;

 private:
  std::string name_;
  Values values_;
  // The section that the profile's `services` names.
  Values services_;
};

}  // namespace quorate
