// Replaces the bundle in a build without npm or its registry.
#include "harness/verdict/report/web_bundle.hpp"

namespace squall::harness::report {

std::span<const std::string_view> web_script() {
    return {};
}

std::span<const std::string_view> web_style() {
    return {};
}

}  // namespace squall::harness::report
