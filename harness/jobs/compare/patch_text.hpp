// A patch as people have it, made fit for `git apply`: copied from a coloured terminal, saved by
// Windows or by an editor that ends no last line, or made without the prefixes a/ and b/. Pure; it
// does not know whether the patch applies.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace squall::harness::compare {

struct PatchText {
    std::string text;
    /// How many directories of its paths to leave out; the likeliest first.
    std::vector<int> strips;
    std::vector<std::string> adapted;  ///< What was done to it, a clause each.
};

[[nodiscard]] PatchText patch_text(std::string_view file);

}  // namespace squall::harness::compare
