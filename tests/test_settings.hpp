// The environment variables that vary a test run. Without them, every run tests the same cases.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace squall::test_settings {

/// Returns SQUALL_PROPERTY_SEED, or 1. A test that uses it must pass with every value.
inline std::uint64_t seed() {
    const char* value = std::getenv("SQUALL_PROPERTY_SEED");
    return value != nullptr ? std::strtoull(value, nullptr, 10) : 1;
}

/// Returns whether SQUALL_LONG_TESTS=1 asks for the long variants of tests.
inline bool long_tests() {
    const char* value = std::getenv("SQUALL_LONG_TESTS");
    return value != nullptr && std::string_view(value) == "1";
}

}  // namespace squall::test_settings
