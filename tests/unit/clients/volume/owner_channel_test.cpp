#include "clients/volume/sync/owner_channel.hpp"

#include <doctest/doctest.h>

#include <functional>
#include <utility>

#include "tests/unit/clients/volume/memory_volume.hpp"

namespace quorate::volume {
namespace {

struct TwoCommitsInFlight : VolumeLink {
  Result<VolumeReply> try_query(const VolumeQuery& query) override {
    return stored.try_query(query);
  }
  Result<StepOutcome> try_step(const VolumeStep& step) override {
    Result<StepOutcome> outcome = stored.try_step(step);
    if (before_response) std::exchange(before_response, {})();
    return outcome;
  }

  MemoryVolume stored;
  OwnerChannel channel{*this, 1, stored.edit([](VolumeState& state) { state.owner.mount = 1; })};
  CommitStep first = channel.prepare({}, false);
  CommitStep second = channel.prepare({}, false);
  // Runs once.
  std::function<void()> before_response;
};

TEST_CASE_FIXTURE(TwoCommitsInFlight, "A volume's commit that comes too early is sent again") {
  before_response = [this] { CHECK(channel.commit(first).has_value()); };
  CHECK(channel.commit(second).has_value());
  CHECK(stored.state().version == second.version_after());
}

TEST_CASE_FIXTURE(TwoCommitsInFlight, "A volume's commit succeeds with the one after it") {
  stored.loses_response = true;
  before_response = [this] { CHECK(channel.commit(second).has_value()); };
  CHECK(channel.commit(first).has_value());
  CHECK(stored.state().version == second.version_after());
}

TEST_CASE_FIXTURE(TwoCommitsInFlight, "A volume's commit fails with the one before it") {
  SUBCASE("the host stops") {
    before_response = [this] { channel.cancel(); };
  }
  SUBCASE("the volume is lost") {
    stored.commits_until_takeover = 0;
    before_response = [this] { CHECK_FALSE(channel.commit(first).has_value()); };
  }
  CHECK_FALSE(channel.commit(second).has_value());
  CHECK(stored.state().version == first.version);
}

}  // namespace
}  // namespace quorate::volume
