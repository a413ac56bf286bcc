// Lets root log in to a node that runs as the packaged service. Root can read its keys anyway.
//
// Threads: the main thread, before others start.
#pragma once

#include <filesystem>

#include "config/loader.hpp"
#include "server/access/authenticator.hpp"

namespace quorate {

class RootAccess {
 public:
  // Does nothing unless this process is that service. Failures are only logged.
  explicit RootAccess(AccessOptions& access);

  // Tells root's commands where the server listens.
  void publish(const ServeConfig& config) const;

 private:
  std::filesystem::path directory_;
  // Empty if root has no login.
  std::string token_;
};

}  // namespace quorate
