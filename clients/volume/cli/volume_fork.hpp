// A fork of a volume, which is deleted with this object unless it is kept. Calls block. They cannot
// be cancelled, because the server might still complete the fork afterwards.
#pragma once

#include <string>

#include "clients/cpp/api_client.hpp"
#include "clients/volume/link/cluster_volume.hpp"

namespace quorate::volume {

class VolumeFork {
 public:
  // See new_fork_name().
  VolumeFork(const ApiClient& server, const std::string& volume, std::string_view purpose);
  // Prints a warning if the fork stays.
  ~VolumeFork();

  // `at` is a time, an index, or empty for the present.
  Result<FoundVolume> create(const std::string& at);
  void keep() { must_delete_ = false; }
  const std::string& name() const { return name_; }

 private:
  ApiClient server_;
  const std::string volume_;
  const std::string name_;
  bool must_delete_ = false;
};

}  // namespace quorate::volume
