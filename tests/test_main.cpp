// The main function of every test program. SQUALL_PROPERTY_SEED seeds all random tests. Its default
// is fixed, so a test tries the same cases under ctest, in CI and in a debugger.
#include <cstdlib>
#include <string>

#include <gmock/gmock.h>

#include "tests/test_settings.hpp"

int main(int argc, char** argv) {
    namespace settings = squall::test_settings;
    const char* given = std::getenv("RC_PARAMS");
    // RapidCheck uses the last value of a key, so a seed in RC_PARAMS takes precedence.
    const std::string parameters = "seed=" + std::to_string(settings::seed()) +
                                   " max_success=" + std::to_string(settings::cases(100)) + " " +
                                   (given == nullptr ? "" : given);
    ::setenv("RC_PARAMS", parameters.c_str(), 1);
    testing::InitGoogleMock(&argc, argv);
    return RUN_ALL_TESTS();
}
