// The settings that Amazon's tools share: variables of the environment, and a profile in the files
// ~/.aws/config and ~/.aws/credentials ("AWS SDKs and Tools Reference Guide").
#pragma once

#include <map>
#include <string>

#include "core/util/error.hpp"

namespace quorate {

// Returns the variable's value, or an empty string.
std::string aws_variable(const char* name);

class AwsProfile {
 public:
  // Reads the profile that AWS_PROFILE names, or the default one. Blocks. Errors: io_error,
  // malformed_request (AWS_PROFILE names one that does not exist).
  static Result<AwsProfile> read();

  const std::string& name() const { return name_; }
  // Returns the profile's value, or an empty string.
  std::string value(const std::string& key) const;
  // The same, unless the variable is set.
  std::string setting(const char* variable, const std::string& key) const;
  // By default, us-east-1.
  std::string region() const;

 private:
  Result<bool> add_file(const char* variable, const char* usual, const std::string& section);

  std::string name_;
  std::map<std::string, std::string> values_;
};

}  // namespace quorate
