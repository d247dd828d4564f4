// Failures of squall 0.1.0 were grouped by masked sentences ("key _: read op #_ by _ returned _,
// ..."), of which one bug has several. A store keeps them, and suite files may quarantine them:
// here each failure gets today's name and the one by which 0.1.0 knew it. Pure.
#pragma once

#include <string>

#include "harness/verdict/store/results_store.hpp"

namespace squall::harness::triage {

struct GroupNames {
    std::string today;
    std::string former;
};

[[nodiscard]] GroupNames names_of(const store::NewFailure& failure);

/// Is `pattern` a sentence by which 0.1.0 named a group that has today's name now? Sentences are
/// worded anew, so that they cannot be compared.
[[nodiscard]] bool tells_of(const std::string& pattern,
                            const std::string& check,
                            const std::string& today);

}  // namespace squall::harness::triage
