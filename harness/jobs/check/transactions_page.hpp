// A page that draws the cycles of a history of transactions. It needs no network and no script.
#pragma once

#include <string>

#include "checker/transactions/check.hpp"
#include "harness/jobs/check/check_file.hpp"

namespace squall::harness::check {

[[nodiscard]] std::string transactions_page(
    const CheckedFile& checked, const checker::transactions::TransactionsResult& result);

}  // namespace squall::harness::check
