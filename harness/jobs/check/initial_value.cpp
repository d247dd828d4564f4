#include "harness/jobs/check/initial_value.hpp"

#include <fmt/format.h>

#include "history/formats/beginning.hpp"
#include "history/text_input.hpp"

namespace squall::harness::check {

bool may_begin_with_zero(const history::formats::Imported& imported) {
    return !imported.history.initial && history::formats::is_jepsens(imported.format) &&
           imported.model == "cas-register" &&
           history::formats::may_begin_with_zero(imported.history);
}

std::string warning_of_zero(const std::string& name) {
    return name +
           ": the initial value is assumed to be 0, because nil does not explain the history; add "
           "--init 0 or --init nil";
}

std::string hint_of_initial(const history::Value& found) {
    return fmt::format(
        "a read returned {0}, which no operation had written; if that is the initial value, add "
        "--init '{0}'",
        history::printable(history::to_text(found)));
}

}  // namespace squall::harness::check
