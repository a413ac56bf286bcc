// Tracks all connections of a server, so that they can be counted and closed. Thread-safe.
//
// A few extra connections may exceed the limit. They get 503, unless a database is dominant: it has
// the most connections, and more than a quarter. Then they serve probes and all other databases.
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_map>
#include <vector>

#include "server/http/session.hpp"

namespace quorate {

class ConnectionRegistry {
 public:
  enum class Admission { serve, refuse, close };

  explicit ConnectionRegistry(std::size_t limit) : limit_(limit) {}

  // Registers a new connection, unless it is to be closed. May close another one to make room.
  Admission add(const std::shared_ptr<Session>& session);
  void remove(const std::shared_ptr<Session>& session);
  // Whether this extra connection may serve a request of its ClientConnection::tenant().
  bool may_serve(const std::shared_ptr<Session>& extra);
  // Gives this extra connection the place of one of the dominant database, which becomes extra.
  void trade_places(const std::shared_ptr<Session>& extra);
  std::vector<std::shared_ptr<Session>> all() const;
  bool wait_until_empty(std::chrono::milliseconds time);

 private:
  struct Entry {
    std::shared_ptr<Session> session;
    // How many connections come from its client's network.
    std::int64_t* from_network;
  };

  // These require the mutex. Those that find a connection return null if there is none.
  void insert(const std::shared_ptr<Session>& session);
  void erase(const std::shared_ptr<Session>& session);
  // Finds one that waits for its client. A network with many connections loses them first.
  std::shared_ptr<Session> find_idle(const std::shared_ptr<Session>& newcomer);
  std::shared_ptr<Session> find_of_dominant() const;
  std::shared_ptr<Session> find_extra_to_close(Tenant dominant) const;

  const std::size_t limit_;
  mutable std::mutex mutex_;
  std::condition_variable empty_;
  // Guarded by mutex_.
  std::vector<Entry> entries_;
  // Guarded by mutex_. The place of each in `entries_`.
  std::unordered_map<std::shared_ptr<Session>, std::size_t> places_;
  // Guarded by mutex_.
  std::unordered_map<std::string, std::int64_t> networks_;
  // Guarded by mutex_. These are not in `entries_`.
  std::vector<std::shared_ptr<Session>> extras_;
};

}  // namespace quorate
