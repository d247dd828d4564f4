// Whether what the clients of a run saw is what a consistency model promises.
#pragma once

#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "checker/check.hpp"
#include "checker/transactions/consistency.hpp"
#include "checker/transactions/story.hpp"
#include "history/operation.hpp"

namespace squall::checker::transactions {

struct JudgedRun {
    Check check;
    std::optional<Finding> worst;  ///< What makes it invalid.
};

/// Operations are transactions on lists or on registers, in order of invocation. Their values are
/// lists of steps: ["append", key, element], ["w", key, value] and ["r", key, result]. The check is
/// called `transactions`.
[[nodiscard]] JudgedRun judge_transactions(std::span<const history::Operation> operations,
                                           Consistency model = Consistency::strict_serializable);

/// Those that `judge_registers` knows, the strictest first. All are weaker than linearizability.
[[nodiscard]] std::vector<std::string_view> register_models();

/// Operations are read, write and cas on registers that begin with null, in order of invocation.
/// The check is called `consistency`.
[[nodiscard]] JudgedRun judge_registers(std::span<const history::Operation> operations,
                                        std::string_view model);

}  // namespace squall::checker::transactions
