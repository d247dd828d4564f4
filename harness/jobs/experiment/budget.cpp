#include "harness/jobs/experiment/budget.hpp"

#include <cstdint>

#include <fmt/format.h>

#include "harness/support/duration_text.hpp"
#include "harness/support/failure.hpp"
#include "history/text_input.hpp"

namespace squall::harness::experiment {

std::chrono::nanoseconds read_budget(const std::string& flag, const std::string& text) {
    constexpr double most = 7 * 24 * 3600;
    const std::optional<double> seconds = seconds_of(text);
    if (!seconds || !(*seconds > 0) || *seconds > most) {
        throw UsageError(
            fmt::format("{}: \"{}\" is not a duration of up to a week; write for example {}",
                        flag,
                        history::printable(text),
                        duration_examples));
    }
    return std::chrono::nanoseconds(static_cast<std::int64_t>(*seconds * 1e9));
}

}  // namespace squall::harness::experiment
