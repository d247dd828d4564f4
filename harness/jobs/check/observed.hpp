// A verdict of *valid* claims only what the history could have refuted. These functions weaken the
// verdict of a history that observed nothing, and warn of the parts that nothing verified.
#pragma once

#include <string_view>

#include "checker/check.hpp"
#include "checker/model.hpp"
#include "checker/transactions/check.hpp"
#include "harness/jobs/check/check_file.hpp"
#include "history/formats/format.hpp"

namespace squall::harness::check {

/// A register or mutex without any success stays valid, as in Knossos, and gets a warning. A
/// collection or counter that was never read is unknown, as in Jepsen.
void require_observations(const history::formats::Imported& imported,
                          checker::ObjectShape shape,
                          checker::Check& check,
                          CheckedFile& checked);

/// Warns of successful operations that the checks of the workload `checked.model` do not use.
void warn_of_unused_operations(const history::formats::Imported& imported, CheckedFile& checked);

/// Transactions of which none committed are unknown, as in Elle.
void require_observations(const history::TransactionHistory& history,
                          checker::transactions::TransactionsResult& judged,
                          CheckedFile& checked);

}  // namespace squall::harness::check
