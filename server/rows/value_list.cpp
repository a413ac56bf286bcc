#include "server/rows/value_list.hpp"

#include <string>
#include <utility>

#include "base/util/ascii.hpp"
#include "server/rows/url_value.hpp"

namespace quorate {

namespace {

std::unexpected<Error> bad_list(std::string_view what) {
  return fail(ErrorCode::malformed_request,
              "A quoted value in the filter in.(...) " + std::string(what) +
                  R"(. Write a quote inside of it as \", for example in.("a, \"b\"",c).)");
}

// Takes a value from `rest`, up to the comma after it or the end.
Result<Value> take_list_value(std::string_view& rest, std::string_view type) {
  const auto take_to_comma = [&rest] {
    const std::string_view taken = rest.substr(0, rest.find(','));
    rest.remove_prefix(taken.size());
    return taken;
  };
  if (!trim_blanks(rest).starts_with('"')) return value_in_url(take_to_comma(), type);
  rest.remove_prefix(rest.find('"') + 1);
  std::string text;
  while (!rest.empty()) {
    if (rest.starts_with(R"(\")") || rest.starts_with(R"(\\)") || rest.starts_with(R"("")")) {
      rest.remove_prefix(1);
    } else if (rest.starts_with('"')) {
      rest.remove_prefix(1);
      if (!trim_blanks(take_to_comma()).empty()) return bad_list("has text after its last quote");
      return text;
    }
    text += rest.front();
    rest.remove_prefix(1);
  }
  return bad_list("has no closing quote");
}

}  // namespace

Result<Row> read_value_list(std::string_view list, std::string_view type) {
  // Nothing equals NULL, and PostgreSQL has no empty list.
  if (list == "()") return Row{Null{}};
  if (list.starts_with('(') && list.ends_with(')')) list = list.substr(1, list.size() - 2);
  Row values;
  while (true) {
    Result<Value> value = take_list_value(list, type);
    if (!value) return fail(value);
    values.push_back(std::move(*value));
    if (list.empty()) return values;
    list.remove_prefix(1);
  }
}

}  // namespace quorate
