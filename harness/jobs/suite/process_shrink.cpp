#include "harness/jobs/suite/process_shrink.hpp"

namespace squall::harness::suite {

double shrinking_needs_s(const FailureToShrink& failure, double shrink_s) {
    return shrink_s + failure.run_s;
}

std::string why_not_shrunk(const FailureToShrink& failure, double shrink_s, double left_s) {
    if (shrink_s <= 0) {
        return "the suite file does not set process_shrink";
    }
    if (failure.suite_ends) {
        return "the suite ended with this failure";
    }
    if (failure.group_was_had) {
        return "another failure of the same group was shrunk instead";
    }
    if (left_s < shrinking_needs_s(failure, shrink_s)) {
        return "too little time was left";
    }
    return "";
}

}  // namespace squall::harness::suite
