// `squall check` for a history of transactions: the same result as for other histories, with the
// anomalies that were found and the models that they exclude.
#pragma once

#include <functional>

#include "harness/jobs/check/check_file.hpp"
#include "history/formats/format.hpp"
#include "history/transactions.hpp"

namespace squall::harness::check {

/// Completes `checked`, which says how the file was read. `progress` as for `check_file`. The
/// history begins as the options have it from then on.
void check_transactions(history::TransactionHistory& history,
                        const CheckFileOptions& options,
                        const std::function<void(const CheckedFile&)>& progress,
                        CheckedFile& checked);

/// The same for single operations on registers, each of which is a transaction.
void check_registers(history::formats::Imported& imported,
                     const CheckFileOptions& options,
                     const std::function<void(const CheckedFile&)>& progress,
                     CheckedFile& checked);

}  // namespace squall::harness::check
