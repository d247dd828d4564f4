#include "harness/verdict/judge/run_size.hpp"

#include <chrono>

#include <fmt/format.h>

#include "history/number_text.hpp"

namespace squall::harness {

std::string to_text(const RunSize& size) {
    return fmt::format("{}, {}, {}, {:.3f} s",
                       history::counted(size.faults, "fault"),
                       history::counted(size.operations, "operation"),
                       history::counted(size.nodes, "node"),
                       std::chrono::duration<double>(size.length).count());
}

}  // namespace squall::harness
