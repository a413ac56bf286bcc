// Hashes passwords, which takes a thread 50 ms or more each time, and remembers those that were
// right. Thread-safe.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/thread_pool.hpp>
#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "base/util/error.hpp"

namespace quorate {

class PasswordChecker {
 public:
  // Somebody's attempt to log in.
  struct Attempt {
    std::string user;
    std::string password;
    // Of the right password. Empty if there is no such user, or they have none.
    std::string hash;
    // What counts as one client, and those around it.
    std::string client;
    std::string network;
    // How often this client and this user have failed of late. Who has not goes first, so that
    // nobody can keep others out by guessing.
    unsigned doubt = 0;
    // Whether the attempt may still be made when its turn has come.
    std::function<bool()> may_try = {};
    // Called before the next attempt, if the password was wrong.
    std::function<void()> on_wrong = {};
  };

  PasswordChecker();

  // Returns whether the client has sent this password of the user a short time ago, and it was
  // right. Others must not find out so quickly.
  bool knows(const std::string& user, const std::string& password, const std::string& hash,
             const std::string& client);

  // Returns whether the password is right; nullopt if the attempt was not made. What nobody's
  // password is takes as long to find out.
  boost::asio::awaitable<std::optional<bool>> check(Attempt attempt);

  // Returns the hash of a new password: the former one if it is the same password, so that nobody
  // is logged out. Goes before all attempts to log in. Error: overloaded.
  boost::asio::awaitable<Result<std::string>> hash(const std::string& password,
                                                   const std::string& former);

 private:
  using TimePoint = std::chrono::steady_clock::time_point;
  struct Job;
  // By doubt and then by how many of the same network are waiting already. The lowest goes first.
  using Rank = std::pair<unsigned, std::size_t>;

  std::string proof_of(const std::string& user, const std::string& password,
                       const std::string& hash, const std::string& client) const;
  void remember(const std::string& proof);
  std::optional<bool> decide(const Attempt& attempt);
  // Runs the work on the thread that hashes, once its turn has come. Returns false if it takes too
  // long until then, or too many are waiting.
  boost::asio::awaitable<bool> run(Rank rank, std::function<void()> work);
  void run_next();
  static void wake(std::shared_ptr<Job> job);

  // Makes the proofs of this process useless to any other.
  const std::string salt_;
  std::mutex mutex_;
  // Guarded by mutex_. By rank, and then in the order of their arrival.
  std::multimap<Rank, std::shared_ptr<Job>> jobs_;
  // Guarded by mutex_. How many attempts of each client are waiting.
  std::map<std::string, std::size_t> waiting_;
  // Guarded by mutex_. Digests of passwords that were right, and until when that need not be
  // checked again.
  std::map<std::string, TimePoint> proofs_;
  boost::asio::thread_pool hashing_{1};
};

}  // namespace quorate
