#pragma once
// Recorded data of other projects is not part of this repository. This says where tests and
// benchmarks find it.
#include <cstdlib>
#include <filesystem>

namespace squall::test_data {

/// The reason of every test that is skipped for lack of this data.
inline constexpr const char* missing =
    "no recorded data of other projects; see SQUALL_TEST_DATA in CONTRIBUTING.md";

/// SQUALL_TEST_DATA, or the folder `shared/data` beside the checkout.
inline std::filesystem::path folder() {
    const char* named =
        std::getenv("SQUALL_TEST_DATA");  // NOLINT(concurrency-mt-unsafe): no test sets it.
    return named != nullptr && *named != '\0' ? named : SQUALL_DEFAULT_TEST_DATA;
}

}  // namespace squall::test_data
