// The main function of every test program. SQUALL_PROPERTY_SEED seeds all random tests. Its default
// is fixed, so a test tries the same cases under ctest, in CI and in a debugger.
#include <cstdlib>
#include <string>

#include <gmock/gmock.h>

int main(int argc, char** argv) {
    const char* seed = std::getenv("SQUALL_PROPERTY_SEED");
    const char* given = std::getenv("RC_PARAMS");
    // RapidCheck uses the last value of a key, so a seed in RC_PARAMS takes precedence.
    const std::string parameters = std::string("seed=") + (seed == nullptr ? "1" : seed) + " " +
                                   (given == nullptr ? "" : given);
    ::setenv("RC_PARAMS", parameters.c_str(), 1);
    testing::InitGoogleMock(&argc, argv);
    return RUN_ALL_TESTS();
}
