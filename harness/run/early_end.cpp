#include "harness/run/early_end.hpp"

#include <algorithm>

namespace squall::harness {

history::Note stop_at_violation() {
    return history::StopAsked{"a violation was found"};
}

bool ended_at_violation(std::span<const history::Event> events) {
    return std::ranges::any_of(events, [](const history::Event& event) {
        return history::note_of(event) == stop_at_violation();
    });
}

history::Note stop_at_limit() {
    return history::StopAsked{"a limit of the simulator was reached"};
}

bool ended_at_limit(std::span<const history::Event> events) {
    return std::ranges::any_of(events, [limit = stop_at_limit()](const history::Event& event) {
        return history::note_of(event) == limit;
    });
}

}  // namespace squall::harness
