#include "core/wire/wire_codec.hpp"

#include <algorithm>

#include "core/cluster/accounts.hpp"
#include "core/consensus/message_bounds.hpp"
#include "core/wire/wire_fields.hpp"

namespace quorate {

const WireVersions kWireVersions{.oldest = 22, .newest = 23};

// The order of a struct's fields is its wire format. To add a field, increase kWireVersions.newest,
// and visit the field only if visit.version() is high enough. Drop what only older releases than
// the previous one need.
namespace wire {

// A field that has lost its use. Release 1.0 expects it to be true.
void retired_flag(auto& visit) {
  bool flag = true;
  visit(flag);
}

// --- common parts ---

void fields(auto& visit, Like<Digest> auto& m) {
  visit(m.high, m.low);
}
void fields(auto& visit, Like<BatchId> auto& m) {
  visit(m.high, m.low);
}
void fields(auto& visit, Like<TableDigest> auto& m) {
  visit(m.digest, m.rows);
}
void fields(auto& visit, Like<ContentDigest> auto& m) {
  visit(m.tables, m.schema);
}
void fields(auto& visit, Like<FailedConstraint> auto& m) {
  visit(m.kind, m.table, m.columns);
}
void fields(auto& visit, Like<Error> auto& m) {
  visit(m.code, m.message, m.outcome, m.statement, m.params_index, m.constraint);
  visit.node(m.node);
  visit(m.reason);
}
void fields(auto& visit, Like<Member> auto& m) {
  visit.node(m.id);
  visit(m.instance, m.witness, m.voter, m.preferred, m.out, m.peer);
}
void fields(auto& visit, Like<IdempotencyKey> auto& m) {
  if (visit.version() >= kVersionOfMeaning) {
    visit(m.key, m.request, m.keep_us, m.as_sent);
  } else {
    visit(m.key, m.as_sent ? *m.as_sent : m.request, m.keep_us);
  }
}
void fields(auto& visit, Like<Rights> auto& m) {
  visit(m.others, m.tables, m.statement_time_ms);
}
void fields(auto& visit, Like<Login> auto& m) {
  visit(m.user, m.token, m.password, m.accounts_version, m.database, m.is_claimed);
}
void fields(auto& visit, Like<Transaction> auto& m) {
  visit(m.id);
  visit.statements(m);
  visit(m.checks_references_at_end, m.mode, m.forwarded, m.key, m.rights, m.login, m.lock.id,
        m.keeps_orphans, m.is_load);
  bool are_commands = has_commands(m);
  visit(m.user, are_commands);
  if (visit.version() >= kVersionOfMeaning) visit(m.is_dump);
  if constexpr (!std::is_const_v<std::remove_reference_t<decltype(m)>>) {
    decode_marks(m);
    if (are_commands) decode_commands(m);
  }
}
void fields(auto& visit, Like<Repetition> auto& m) {
  visit(m.clock_ms, m.seed);
}
void fields(auto& visit, Like<AsOf> auto& m) {
  visit(m.index, m.tables);
}
void fields(auto& visit, Like<Query> auto& m) {
  visit(m.kind, m.sql, m.parameters, m.max_rows, m.max_bytes, m.rights, m.login, m.others,
        m.repetition, m.as_of);
}

// --- consensus ---

void fields(auto& visit, Like<VoteRequest> auto& m) {
  visit(m.pre, m.transfer, m.term, m.last_log);
}
void fields(auto& visit, Like<VoteReply> auto& m) {
  visit(m.pre, m.term, m.request_term, m.granted);
}
void fields(auto& visit, Like<AppendRequest> auto& m) {
  visit(m.term, m.previous, m.entries, m.commit, m.round);
}
void fields(auto& visit, Like<AppendReply> auto& m) {
  visit(m.term, m.request_term, m.success, m.match, m.rejected, m.hint, m.round);
}
void fields(auto& visit, Like<SnapshotOffer> auto& m) {
  visit(m.term, m.base, m.commit, m.membership, m.round);
}
void fields(auto& visit, Like<TimeoutNow> auto& m) {
  visit(m.term);
}

// --- between nodes ---

void fields(auto& visit, Like<PrepareRequest> auto& m) {
  visit(m.term, m.base, m.batch, m.payload);
}
void fields(auto& visit, Like<PrepareReply> auto& m) {
  visit(m.term, m.batch, m.part, m.refusal);
}
void fields(auto& visit, Like<ReleaseBatch> auto& m) {
  visit(m.batch);
}
void fields(auto& visit, Like<AppliedReport> auto& m) {
  visit(m.applied, m.durable, m.digest, m.state, m.doubt, m.is_short_of_space, m.free_bytes,
        m.reaches_majority, m.detail, m.engine, m.engine_version, m.api_url, m.version,
        m.is_stopping, m.refuses_entries);
  retired_flag(visit);
  visit(m.fetches_databases, m.lacks_databases);
  visit.nodes(m.unreached);
}
void fields(auto& visit, Like<RepairContent> auto& m) {
  visit(m.term, m.why);
}
void fields(auto& visit, Like<CompactBelow> auto& m) {
  visit(m.index);
}
void fields(auto& visit, Like<ContentReport> auto& m) {
  visit(m.token, m.index, m.chain, m.copied_at, m.content);
}
void fields(auto& visit, Like<ClusterAssignment> auto& m) {
  visit(m.cluster_id, m.mode, m.membership);
}
void fields(auto& visit, Like<SnapshotRequest> auto& m) {
  visit(m.token, m.name, m.at_least, m.offset, m.max_bytes, m.compressed, m.checksums);
}
void fields(auto& visit, Like<SnapshotChunk> auto& m) {
  visit(m.token, m.refusal, m.name, m.position, m.total_bytes, m.digest, m.offset, m.compressed,
        m.bytes, m.omitted);
}

void fields(auto& visit, Like<CatalogRequest> auto& m) {
  visit(m.at_least);
}
void fields(auto& visit, Like<CatalogCopy> auto& m) {
  visit(m.catalog);
}

// --- calls ---

void fields(auto& visit, Like<WriteCall> auto& m) {
  visit(m.transaction, m.since, m.sent_after_us, m.place.sequence, m.place.round, m.place.number,
        m.place.follows);
}
void fields(auto& visit, Like<ModeCall> auto& m) {
  visit(m.mode);
}
void fields(auto&, Like<ReadIndexCall> auto&) {}
void fields(auto& visit, Like<QueryCall> auto& m) {
  visit(m.query, m.min_index);
}
void fields(auto&, Like<VerifyCall> auto&) {}
void fields(auto&, Like<StatusCall> auto&) {}
void fields(auto& visit, Like<OutcomeCall> auto& m) {
  visit(m.key);
}
void fields(auto& visit, Like<RestoreEnd> auto& m) {
  visit(m.token, m.total_bytes, m.digest);
  retired_flag(visit);
}
void fields(auto& visit, Like<RestoreRecord> auto& m) {
  visit(m.offset, m.bytes, m.end);
}
void fields(auto& visit, Like<RestoreCall> auto& m) {
  visit(m.record);
}
void fields(auto& visit, Like<AccountsCall> auto& m) {
  visit(m.accounts);
}
void fields(auto& visit, Like<KnownAccountsCall> auto& m) {
  visit(m.version);
}
void fields(auto& visit, Like<TransferCall> auto& m) {
  visit.node(m.to);
}
void fields(auto& visit, Like<MemberCall> auto& m) {
  visit(m.member, m.remove);
}
void fields(auto& visit, Like<SettingsCall> auto& m) {
  visit(m.change);
}
void fields(auto& visit, Like<CatalogCall> auto& m) {
  visit(m.change);
}
void fields(auto& visit, Like<DatabasesCall> auto& m) {
  visit(m.filter.name, m.filter.after, m.filter.limit, m.filter.ids, m.filter.only_volumes);
}
void fields(auto& visit, Like<ApplicationReport> auto& m) {
  visit(m.state, m.exit_code, m.failures);
}
void fields(auto& visit, Like<ApplicationExit> auto& m) {
  visit(m.at_ms, m.exit_code, m.cause);
}
void fields(auto& visit, Like<ServiceReport> auto& m) {
  visit(m.name, m.state);
}
void fields(auto& visit, Like<ProjectReport> auto& m) {
  visit(m.name, m.path, m.state, m.failures, m.problem, m.services, m.sync, m.sync_reason);
}
void fields(auto& visit, Like<MountReport> auto& m) {
  visit(m.id, m.user, m.host, m.directory, m.mode, m.databases, m.lag_ms, m.locks, m.is_leaving,
        m.silent_ms, m.volume, m.application, m.is_cache_full, m.is_successor, m.address, m.problem,
        m.exits);
  if (visit.version() >= kVersionOfMeaning) visit(m.projects);
}
void fields(auto& visit, Like<MountsCall> auto& m) {
  visit(m.report, m.id, m.succeeds);
}
void fields(auto& visit, Like<RequestContext> auto& m) {
  visit(m.id, m.trace, m.login);
}
void fields(auto& visit, Like<Call> auto& m) {
  visit(m.id, m.term, m.timeout_us, m.body, m.context, m.database);
}

// --- answers ---

void fields(auto& visit, Like<IndexAnswer> auto& m) {
  visit(m.index);
}
void fields(auto& visit, Like<StatementResult> auto& m) {
  visit(m.rows_affected, m.last_insert_id, m.columns, m.rows, m.types);
}
void fields(auto& visit, Like<TransactionResult> auto& m) {
  visit(m.statements);
}
void fields(auto& visit, Like<WriteReceipt> auto& m) {
  visit(m.transaction_id, m.index, m.term, m.mode, m.result);
  WriteNodes nodes = m.nodes ? *m.nodes : WriteNodes{};
  visit.nodes(nodes.committed);
  visit.nodes(nodes.pending);
  if constexpr (!std::is_const_v<std::remove_reference_t<decltype(m)>>) m.nodes = std::move(nodes);
}
void fields(auto& visit, Like<KeyState> auto& m) {
  visit(m.state, m.receipt, m.refusal);
}
void fields(auto& visit, Like<KnownAccounts> auto& m) {
  visit(m.accounts, m.settings);
}
void fields(auto& visit, Like<DatabasePage> auto& m) {
  visit(m.databases, m.has_more, m.main_bytes, m.main_disk_bytes);
  for (auto& database : m.databases) visit(database.disk_bytes);
}
void fields(auto& visit, Like<MountList> auto& m) {
  visit(m.mounts, m.others_silent_ms);
}
void fields(auto& visit, Like<QueryResult> auto& m) {
  visit(m.columns, m.types, m.rows, m.truncated, m.index, m.others);
}
void fields(auto& visit, Like<QueryResponse> auto& m) {
  visit(m.result);
  visit.node(m.node);
}
void fields(auto& visit, Like<VerifyReport::Node> auto& m) {
  visit.node(m.id);
  visit(m.error, m.chain, m.copied_at, m.content);
}
void fields(auto& visit, Like<VerifyReport> auto& m) {
  visit(m.index, m.equal, m.differences, m.nodes);
}
void fields(auto& visit, Like<NodeStatus> auto& m) {
  visit.node(m.id);
  visit(m.role, m.preferred_leader, m.state, m.detail, m.url, m.peer, m.instance, m.out, m.engine,
        m.version, m.match_index, m.applied_index, m.lag, m.digest, m.disk_free_bytes,
        m.last_contact_ms);
  visit.nodes(m.missing_links);
}
void fields(auto& visit, Like<BackupReport> auto& m) {
  visit(m.index, m.complete_ms, m.due_ms, m.failure, m.checked_ms, m.checked_index, m.check_failure,
        m.timeline, m.log_index, m.unrestorable, m.unrestorable_count);
}
void fields(auto& visit, Like<ClusterStatus> auto& m) {
  visit(m.cluster_id, m.mode, m.term, m.commit_index);
  visit.node(m.leader);
  visit.node(m.source);
  visit(m.nodes, m.backup, m.write_refusal);
  retired_flag(visit);
}
void fields(auto& visit, Like<CallReply> auto& m) {
  visit(m.id, m.answer, m.received_us);
}
void fields(auto& visit, Like<Message> auto& m) {
  visit.node(m.from);
  visit.node(m.to);
  visit(m.instance, m.body, m.database);
}

}  // namespace wire

std::optional<std::uint8_t> common_version(const WireVersions& one, const WireVersions& other) {
  const std::uint8_t version = std::min(one.newest, other.newest);
  if (version < std::max(one.oldest, other.oldest)) return std::nullopt;
  return version;
}

std::string encode(const Message& message, std::uint8_t version) {
  Encoder out;
  out.put(version);
  wire::Writer writer(out, version);
  writer(message);
  return out.take();
}

Result<Message> decode_message(std::string_view bytes) {
  Decoder in(bytes);
  const auto version = in.get<std::uint8_t>();
  if (!in.failed() && (version < kWireVersions.oldest || version > kWireVersions.newest)) {
    return fail(ErrorCode::corrupt,
                "A message between nodes has the unknown format " + std::to_string(version) + ".");
  }
  Message message;
  wire::Reader reader(in, version);
  reader(message);
  const auto* raft = std::get_if<RaftBody>(&message.body);
  if (in.failed() || !in.at_end() || (raft != nullptr && !is_sound(*raft)))
    return fail(ErrorCode::corrupt, "A message between nodes is damaged.");
  return message;
}

std::string pack(const Result<WriteReceipt>& answer) {
  Encoder out;
  wire::Writer writer(out, kWireVersions.newest);
  writer(answer);
  return out.take();
}

Result<WriteReceipt> unpack_write_answer(std::string_view bytes) {
  Decoder in(bytes);
  Result<WriteReceipt> answer;
  wire::Reader reader(in, kWireVersions.newest);
  reader(answer);
  return answer;
}

}  // namespace quorate
