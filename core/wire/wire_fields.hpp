// Converts the fields of structs to bytes and back, for messages and for the log. Each struct lists
// its fields once, in an overload of fields(visitor, struct). Writer and Reader are the visitors,
// so encoding and decoding cannot differ.
#pragma once

#include <expected>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "core/cluster/database_info.hpp"
#include "core/wire/transaction_codec.hpp"
#include "core/wire/transport.hpp"

namespace quorate::wire {

// T is U, const or not.
template <typename T, typename U>
concept Like = std::is_same_v<std::remove_const_t<T>, U>;

template <typename T, template <typename...> typename Template>
inline constexpr bool kIs = false;
template <typename... T, template <typename...> typename Template>
inline constexpr bool kIs<Template<T...>, Template> = true;

using Payload = std::shared_ptr<const std::string>;

// The last value of each enumeration that is encoded. Higher ones are rejected.
template <typename Enum>
inline constexpr Enum kLast = Enum::undefined;
template <>
inline constexpr EntryKind kLast<EntryKind> = EntryKind::catalog;
template <>
inline constexpr CatalogChange::Kind kLast<CatalogChange::Kind> = CatalogChange::Kind::settings;
template <>
inline constexpr ConsistencyMode kLast<ConsistencyMode> = ConsistencyMode::dual_write;
template <>
inline constexpr Access kLast<Access> = Access::write;
template <>
inline constexpr ErrorCode kLast<ErrorCode> = ErrorCode::internal;
// An unknown reason counts as none.
template <>
inline constexpr ErrorReason kLast<ErrorReason> = ErrorReason{UINT8_MAX};
template <>
inline constexpr QueryKind kLast<QueryKind> = QueryKind::volume;
template <>
inline constexpr NodeState kLast<NodeState> = NodeState::removed;
template <>
inline constexpr KeyState::State kLast<KeyState::State> = KeyState::State::aborted;
template <>
inline constexpr ApplicationReport::State kLast<ApplicationReport::State> =
    ApplicationReport::State::exited;
template <>
inline constexpr Outcome kLast<Outcome> = Outcome::unknown;

class Writer {
 public:
  explicit Writer(Encoder& out, std::uint8_t version = 0) : out_(out), version_(version) {}

  // The format to write; 0 for the log, whose entries say it themselves.
  std::uint8_t version() const { return version_; }

  template <typename... T>
  void operator()(const T&... values) {
    (put(values), ...);
  }
  void node(const NodeId& id) { put(id); }
  void nodes(const std::vector<NodeId>& ids) { put(ids); }
  void statements(const Transaction& transaction) { put_statements(out_, transaction); }

 private:
  template <typename T>
  void put(const T& value) {
    if constexpr (std::is_enum_v<T>) {
      out_.put(static_cast<std::uint8_t>(value));
    } else if constexpr (std::is_arithmetic_v<T> || std::is_same_v<T, Value>) {
      out_.put(value);
    } else if constexpr (std::is_same_v<T, std::string>) {
      out_.put(std::string_view(value));
    } else if constexpr (std::is_same_v<T, Payload>) {
      out_.put(value ? std::string_view(*value) : std::string_view());
    } else if constexpr (std::is_same_v<T, Membership>) {
      out_.put(std::string_view(to_text(value)));
    } else if constexpr (std::is_same_v<T, Parameters>) {
      quorate::put(out_, value);
    } else if constexpr (kIs<T, std::vector> || kIs<T, std::map>) {
      out_.put(static_cast<std::uint32_t>(value.size()));
      for (const auto& item : value) put(item);
    } else if constexpr (kIs<T, std::pair>) {
      put(value.first);
      put(value.second);
    } else if constexpr (kIs<T, std::optional> || kIs<T, SharedValue>) {
      out_.put(value.has_value());
      if (value) put(*value);
    } else if constexpr (kIs<T, std::expected>) {
      out_.put(value.has_value());
      if (value) {
        put(*value);
      } else {
        put(value.error());
      }
    } else if constexpr (kIs<T, std::variant>) {
      out_.put(static_cast<std::uint8_t>(value.index()));
      std::visit([this](const auto& alternative) { this->put(alternative); }, value);
    } else {
      fields(*this, value);
    }
  }

  Encoder& out_;
  std::uint8_t version_;
};

// Never allocates memory for a size that the input only claims: containers grow item by item, and
// every item takes at least one byte.
class Reader {
 public:
  explicit Reader(Decoder& in, std::uint8_t version = 0) : in_(in), version_(version) {}

  // As for Writer.
  std::uint8_t version() const { return version_; }

  template <typename... T>
  void operator()(T&... values) {
    (get(values), ...);
  }
  // Reads a node id, which may be empty.
  void node(NodeId& id) {
    id = in_.get_string();
    if (!id.empty() && !is_node_id(id)) in_.refuse();
  }
  void nodes(std::vector<NodeId>& ids) {
    get(ids);
    for (const NodeId& id : ids) {
      if (!is_node_id(id)) in_.refuse();
    }
  }
  void statements(Transaction& transaction) { transaction.statements = get_statements(in_); }
  void refuse() { in_.refuse(); }

 private:
  template <typename T>
  void get(T& value) {
    if constexpr (std::is_enum_v<T>) {
      get_enum(value);
    } else if constexpr (std::is_same_v<T, bool>) {
      value = in_.get_bool();
    } else if constexpr (std::is_arithmetic_v<T>) {
      value = in_.get<T>();
    } else if constexpr (std::is_same_v<T, Value>) {
      value = in_.get_value();
    } else if constexpr (std::is_same_v<T, std::string>) {
      value = in_.get_string();
    } else if constexpr (std::is_same_v<T, Payload>) {
      value = std::make_shared<const std::string>(in_.get_string());
    } else if constexpr (std::is_same_v<T, Membership>) {
      get_membership(value);
    } else if constexpr (std::is_same_v<T, Parameters>) {
      value = get_parameters(in_);
    } else if constexpr (kIs<T, std::vector>) {
      const std::uint32_t count = in_.get_count(1);
      for (std::uint32_t i = 0; i < count && !in_.failed(); ++i) get(value.emplace_back());
    } else if constexpr (kIs<T, std::map>) {
      get_map(value);
    } else if constexpr (kIs<T, std::optional>) {
      if (in_.get_bool()) get(value.emplace());
    } else if constexpr (kIs<T, SharedValue>) {
      if (in_.get_bool()) get_shared(value);
    } else if constexpr (kIs<T, std::expected>) {
      get_expected(value);
    } else if constexpr (kIs<T, std::variant>) {
      const auto tag = in_.get<std::uint8_t>();
      get_alternative(value, tag, std::make_index_sequence<std::variant_size_v<T>>());
    } else if (++depth_ > kMostNested) {
      in_.refuse();
    } else {
      fields(*this, value);
      --depth_;
    }
  }

  template <typename Enum>
  void get_enum(Enum& value) {
    const auto number = in_.get<std::uint8_t>();
    if (number > static_cast<std::uint8_t>(kLast<Enum>)) return in_.refuse();
    value = static_cast<Enum>(number);
  }

  void get_membership(Membership& value) {
    Result<Membership> membership = parse_membership(in_.get_string());
    if (!membership) return in_.refuse();
    value = std::move(*membership);
  }

  template <typename Map>
  void get_map(Map& map) {
    const std::uint32_t count = in_.get_count(1);
    for (std::uint32_t i = 0; i < count && !in_.failed(); ++i) {
      typename Map::key_type key;
      get(key);
      get(map[std::move(key)]);
    }
  }

  template <typename T>
  void get_shared(SharedValue<T>& shared) {
    T value;
    get(value);
    shared = std::move(value);
  }

  template <typename T>
  void get_expected(Result<T>& result) {
    if (in_.get_bool()) {
      result = T();
      get(*result);
    } else {
      Error error;
      get(error);
      result = fail(std::move(error));
    }
  }

  template <typename Variant, std::size_t... Number>
  void get_alternative(Variant& value, std::size_t tag, std::index_sequence<Number...>) {
    if (tag >= sizeof...(Number)) return in_.refuse();
    ((tag == Number ? get(value.template emplace<Number>()) : void()), ...);
  }

  // Some structs contain others of their own kind.
  static constexpr int kMostNested = 32;
  int depth_ = 0;
  Decoder& in_;
  std::uint8_t version_;
};

// Shared with the log on disk. The overloads for messages are in wire_codec.cpp.
void fields(auto& visit, Like<Position> auto& m) {
  visit(m.index, m.term);
}
// In an entry of a database other than `main`, this bit of the kind is set, and its id follows.
inline constexpr std::uint8_t kOfOtherDatabase = 0x80;

void fields(auto& visit, Like<Entry> auto& m) {
  auto kind = static_cast<std::uint8_t>(m.kind);
  if (m.database != kMainDatabase) kind |= kOfOtherDatabase;
  visit(m.index, m.term, kind);
  if ((kind & kOfOtherDatabase) != 0) visit(m.database);
  if constexpr (!std::is_const_v<std::remove_reference_t<decltype(m)>>) {
    m.kind = static_cast<EntryKind>(kind % kOfOtherDatabase);
    const bool is_of_other = kind >= kOfOtherDatabase;
    if (is_of_other != (m.database != kMainDatabase) || !is_kind_for(m.kind, m.database))
      visit.refuse();
  }
  visit(m.payload);
}

// Stored catalogs and their changes have this version, or 0.
inline constexpr std::uint8_t kVersionOfVolumes = 21;
// An idempotency key has two digests, a transaction says whether it is a dump, and a host's report
// has its projects.
inline constexpr std::uint8_t kVersionOfMeaning = 23;

void fields(auto& visit, Like<DatabaseInfo> auto& m) {
  visit(m.id, m.name, m.created_index, m.created_ms, m.max_bytes, m.has_webhooks, m.bytes);
  if (visit.version() >= kVersionOfVolumes) visit(m.is_volume);
}

void fields(auto& visit, Like<CatalogChange> auto& m) {
  visit(m.kind, m.id, m.name, m.max_bytes, m.has_webhooks, m.clock_ms);
  if (visit.version() >= kVersionOfVolumes) visit(m.is_volume, m.accounts, m.settings);
}
void fields(auto& visit, Like<ClusterSettings> auto& m) {
  visit(m.version, m.values);
}

}  // namespace quorate::wire
