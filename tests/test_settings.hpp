// The environment variables that vary a test run. Without them, every run tests the same cases.
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string_view>

#include <dlfcn.h>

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

/// Returns the number of random cases to try, given the number for an optimized build. A case takes
/// about ten times as long under AddressSanitizer, so only the long variant tries all of them
/// there.
inline std::uint64_t cases(std::uint64_t usual) {
    // Sanitized and other builds link the same test objects, so no macro can tell them apart.
    static const bool sanitized = ::dlsym(RTLD_DEFAULT, "__asan_init") != nullptr;
    return sanitized && !long_tests() ? (usual + 3) / 4 : usual;
}

}  // namespace squall::test_settings
