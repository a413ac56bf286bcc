// Shows the judgement of health to the service manager, from a thread of its own. The reports also
// feed its watchdog, so only a process that cannot judge any more is killed, never one that lacks a
// leader.
//
// The process is ready once it can read, or has listened for a few seconds. To wait longer would
// deadlock whoever starts the nodes one after another: the first cannot read without the others.
#pragma once

#include <boost/asio/io_context.hpp>
#include <stop_token>
#include <thread>

#include "base/process/service_manager.hpp"
#include "server/health/judged_process.hpp"

namespace quorate {

// Create it once the server listens. It must outlive the cluster, whose late responses it receives.
class HealthNotifier {
 public:
  HealthNotifier(const ServiceManager& manager, JudgedProcess process);

  // Reports that the process is stopping, and no longer judges it. Waits for a judgement
  // that is under way.
  void stop();

 private:
  void run(const std::stop_token& stop);

  const ServiceManager& manager_;
  const JudgedProcess process_;
  boost::asio::io_context context_;
  std::jthread thread_;
};

}  // namespace quorate
