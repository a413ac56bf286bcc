// Keeps the owner's images on a standby, ahead of a takeover.
//
// Threads: one at a time. Calls block, but not for a pull.
#pragma once

#include "base/util/waiting.hpp"
#include "clients/volume/compose/background_job.hpp"
#include "clients/volume/compose/project_record.hpp"

namespace quorate::volume {

class ImageStock {
 public:
  // `on_news` is called on another thread, when a pull has ended.
  explicit ImageStock(std::function<void()> on_news) : pull_(std::move(on_news)) {}
  ~ImageStock() { cancel(); }

  // Begins to pull it if it is missing, unless another pull runs. The error says that it is
  // missing.
  Result<void> check(const ImageRecord& image);
  // Returns whether a pull has ended since the last call.
  bool take_news();
  // Any thread may call it.
  void cancel() { pull_.cancel(); }

 private:
  struct Failure {
    std::string problem;
    SteadyTime retry_at;
  };

  std::string pulled_;
  // By digest, so that an image which cannot be pulled holds up no other.
  std::map<std::string, Failure> failures_;
  BackgroundJob pull_;
};

}  // namespace quorate::volume
