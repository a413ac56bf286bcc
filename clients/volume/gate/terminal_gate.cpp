#include "clients/volume/gate/terminal_gate.hpp"

#include <netinet/tcp.h>

#include <tuple>

#include "clients/volume/gate/network_links.hpp"

namespace quorate::volume {
namespace {

constexpr const char* kTerminalInputChain = "input";

NftBatch batch_of_terminal_gate(std::uint16_t number) {
  NftBatch batch(name_of_gate_tables(number));
  batch.choose_family(NFPROTO_INET);
  return batch;
}

Result<std::unique_ptr<TerminalGate>> start_in_this_network(const TerminalGate::Options& options) {
  const std::uint16_t number = choose_queue_number();
  Result<NetlinkSocket> kernel = NetlinkSocket::open(NETLINK_NETFILTER);
  if (!kernel) return fail(kernel);
  Result<PacketQueue> queue = PacketQueue::open(number);
  if (!queue) return fail(queue);
  NftBatch batch = batch_of_terminal_gate(number);
  batch.add_table(0);
  batch.add_chain(kHoldChain, std::nullopt, holding_rules(queueing_rule(number, options.dialect)));
  batch.add_chain("output", {{.number = NF_INET_LOCAL_OUT, .priority = kAfterFirewall}},
                  {tcp_with_flags(TH_SYN).go_to(kHoldChain)});
  batch.add_chain(kTerminalInputChain, {{.number = NF_INET_LOCAL_IN, .priority = kAfterFirewall}},
                  {NftRule().go_to(kHoldChain)});
  if (auto added = batch.commit(*kernel); !added) return fail(added);
  return std::make_unique<TerminalGate>(options, std::move(*kernel), number, std::move(*queue));
}

}  // namespace

Result<std::unique_ptr<TerminalGate>> TerminalGate::start(const Options& options) {
  Result<std::unique_ptr<TerminalGate>> started = fail(ErrorCode::io_error, "It has no network.");
  const Result<void> entered =
      in_network_of(options.process, [&] { started = start_in_this_network(options); });
  return entered ? std::move(started) : fail(entered);
}

TerminalGate::TerminalGate(const Options& options, NetlinkSocket kernel, std::uint16_t number,
                           PacketQueue queue)
    : kernel_(std::move(kernel)),
      number_(number),
      holder_(std::move(queue), options.gate,
              std::bind_front(&TerminalGate::follow_terminals, this, options.has_terminal)) {}

TerminalGate::~TerminalGate() {
  holder_.stop();
  NftBatch batch = batch_of_terminal_gate(number_);
  batch.remove_table();
  std::ignore = batch.commit(kernel_);
}

// A change fails only if the container has removed the table itself.
bool TerminalGate::follow_terminals(const std::function<bool()>& has_terminal) {
  const bool is_open = has_terminal();
  if (is_open == holds_input_) return is_open;
  NftBatch batch = batch_of_terminal_gate(number_);
  batch.clear_chain(kTerminalInputChain);
  if (is_open) batch.add_rule(kTerminalInputChain, NftRule().go_to(kHoldChain));
  if (batch.commit(kernel_)) holds_input_ = is_open;
  return is_open;
}

}  // namespace quorate::volume
