// Decides which URLs belong to a client's cluster: those that the user has given, and those that
// it has learned.
//
// Threads: any. Only keep_in() and save() block, and they delay no other call.
#pragma once

#include <mutex>
#include <utility>

#include "base/json/json_tree.hpp"
#include "clients/cpp/known_members.hpp"

namespace quorate {

class MemberBook {
 public:
  // Precondition: there is at least one.
  explicit MemberBook(std::vector<std::string> given)
      : given_(std::move(given)), known_{.given = given_}, saved_(known_) {}

  const std::vector<std::string>& given() const { return given_; }
  // Makes it learn no members. Call it before any other use.
  void keep_to_given() { keeps_to_given_ = true; }
  bool is_given(const std::string& url) const;
  // Whether a node calls this URL its own, so that it is no proxy's.
  bool is_advertised(const std::string& url) const;
  bool has_learned() const;
  // Whether it has members from the file, and has not learned any in this run.
  bool has_unconfirmed() const;
  // The given ones come first.
  std::vector<std::string> all() const;

  // Takes the members from a response to GET /v1/cluster, by a node that has shown this identity.
  // Returns the leader's URL, or an empty text.
  std::string learn(const std::string& identity, const JsonTree& cluster);
  // Whether the server that has sent this response to kIdentityPath belongs to the cluster. If a
  // given URL leads to another cluster than in the last run, the former members are forgotten.
  bool recognises(const std::string& url, const FetchedResponse& response);

  bool leads_to_main() const;
  void note_leads_to_main(bool does);
  // Whether this run or another has found it silent within the last minute.
  bool is_silent(const std::string& url) const;
  void note_silence(const std::string& url, bool is_silent);

  // Loads the file, and makes it the one to save to. A loopback URL may be a tunnel that leads to
  // another cluster in each run, so a file that all commands share keeps no members for it.
  void keep_in(std::filesystem::path file, bool is_shared);
  // Writes the file if something has changed.
  void save();

 private:
  bool may_learn(const std::string& url) const;

  const std::vector<std::string> given_;
  bool keeps_to_given_ = false;
  // Guards the next three.
  mutable std::mutex mutex_;
  KnownMembers known_;
  // A node has shown the identity in this run.
  bool is_confirmed_ = false;
  // A given URL is no tunnel, or was none when the file was written.
  bool is_direct_ = false;
  // Guards the rest.
  std::mutex saving_;
  std::filesystem::path file_;
  bool is_shared_ = false;
  KnownMembers saved_;
};

}  // namespace quorate
