#include "server/scripts/tried_step.hpp"

#include <utility>
#include <vector>

#include "core/data/turn_step.hpp"
#include "server/api/handler_tools.hpp"

namespace quorate {

boost::asio::awaitable<Result<WriteReceipt>> send_tried_step(const Services& services,
                                                             Transaction step, WriteOptions options,
                                                             std::optional<Digest>* progress) {
  Transaction sent{.statements = std::vector<Statement>(step.statements.size())};
  for (std::size_t i = 0; i < step.statements.size(); ++i)
    sent.statements[i].repetition = step.statements[i].repetition;
  Result<WriteReceipt> receipt = co_await write_transaction(services, std::move(step), options);
  if (!receipt) co_return receipt;
  for (const Repetition& answered : answers_of(sent, receipt->result))
    *progress = progress_after(progress->value_or(Digest{}), answered);
  co_return receipt;
}

}  // namespace quorate
