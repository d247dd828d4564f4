// Compares recorded responses with those of the store, and words the differences.
#pragma once

#include <initializer_list>
#include <string>

#include "checker/check.hpp"
#include "checker/etcd/store.hpp"

namespace squall::checker::etcd {

/// Returns whether the response alone shows that the call created its revision.
[[nodiscard]] bool created_revision(const Call& call);

[[nodiscard]] bool same_entry(const Entry& recorded, const Entry& expected, const Report& report);

/// `step` is the one that gave these results.
[[nodiscard]] bool same_result(const Step& step,
                               const Result& recorded,
                               const Result& expected,
                               const Report& report);

[[nodiscard]] bool same_response(const Call& call, const Response& expected, const Report& report);

/// Returns a violation of the check `name` that cites these calls.
[[nodiscard]] Check violation(const char* name,
                              std::string reason,
                              std::initializer_list<const Call*> calls = {});

/// Requires that `same_response` is false. `revision` is the one at which the call was tried.
[[nodiscard]] Check wrong_response(const Call& call,
                                   const Response& expected,
                                   std::int64_t revision,
                                   const Report& report);

/// "the put of a (client-1/operations.json:12)".
[[nodiscard]] std::string text_of(const Call& call);
[[nodiscard]] std::string text_of(const Entry& entry);
[[nodiscard]] std::string text_of(const Result& result);

}  // namespace squall::checker::etcd
