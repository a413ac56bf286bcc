// A temporary fork of a volume, which is deleted with this object. Calls block. They cannot be
// cancelled, because the server might still complete the fork afterwards.
#pragma once

#include <string>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

class VolumeFork {
 public:
  VolumeFork(const ApiClient& server, const std::string& volume);
  // Prints a warning if the fork stays.
  ~VolumeFork();

  // `at` is a time or an index.
  Result<FoundVolume> create(const std::string& at);

 private:
  ApiClient server_;
  const std::string volume_;
  const std::string name_;
  bool must_delete_ = false;
};

}  // namespace quorate::volume
