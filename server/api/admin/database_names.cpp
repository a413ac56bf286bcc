#include "server/api/admin/database_names.hpp"

#include <utility>
#include <vector>

#include "server/api/handler_tools.hpp"
#include "server/http/await_result.hpp"
#include "server/http/problem.hpp"

namespace quorate {
namespace {

boost::asio::awaitable<Result<DatabasePage>> page_of_leader(const ClusterServices& services,
                                                            DatabaseFilter filter) {
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  co_return co_await await_call(**directory, &DatabaseDirectory::list_databases, std::move(filter),
                                {.deadline = deadline_after(services.limits.core.default_timeout)});
}

}  // namespace

boost::asio::awaitable<Result<DatabaseNames>> names_of_databases(const ClusterServices& services,
                                                                 const std::set<DatabaseId>& ids) {
  DatabaseNames names{{kMainDatabase, std::string(kMainName)}};
  for (auto next = ids.upper_bound(kMainDatabase); next != ids.end();) {
    std::vector<DatabaseId> asked;
    while (next != ids.end() && asked.size() < kMaxDatabasesInPage) asked.push_back(*next++);
    DatabaseFilter filter{.limit = kMaxDatabasesInPage, .ids = std::move(asked)};
    Result<DatabasePage> page = co_await page_of_leader(services, std::move(filter));
    if (!page) co_return fail(page);
    for (DatabaseInfo& info : page->databases) names.emplace(info.id, std::move(info.name));
  }
  co_return names;
}

// What this process knows is confirmed a page at a time, so that many names take few calls.
boost::asio::awaitable<Result<DatabaseIds>> ids_of_databases(const ClusterServices& services,
                                                             const std::set<std::string>& names) {
  DatabaseIds ids;
  if (names.empty()) co_return ids;
  const Result<DatabaseDirectory*> directory = services.databases.directory();
  if (!directory) co_return fail(directory);
  std::set<DatabaseId> known;
  for (const std::string& name : names) {
    if (const auto info = (*directory)->known_database(name)) known.insert(info->id);
  }
  const Result<DatabaseNames> confirmed = co_await names_of_databases(services, known);
  if (!confirmed) co_return fail(confirmed);
  for (const auto& [id, name] : *confirmed) {
    if (known.contains(id)) ids.emplace(name, id);
  }
  for (const std::string& name : names) {
    if (ids.contains(name)) continue;
    DatabaseFilter filter{.name = name};
    const Result<DatabasePage> page = co_await page_of_leader(services, std::move(filter));
    if (!page) co_return fail(page);
    if (!page->databases.empty()) ids.emplace(name, page->databases.front().id);
  }
  co_return ids;
}

boost::asio::awaitable<Result<DatabaseId>> id_of_database(const ClusterServices& services,
                                                          const std::string& name) {
  if (auto valid = check_database_name(name); !valid) co_return fail(valid);
  if (name == kMainName) co_return kMainDatabase;
  DatabaseFilter filter{.name = name};
  const Result<DatabasePage> page = co_await page_of_leader(services, std::move(filter));
  if (!page) co_return fail(page);
  if (page->databases.empty()) co_return fail(unknown_database(name));
  co_return page->databases.front().id;
}

}  // namespace quorate
