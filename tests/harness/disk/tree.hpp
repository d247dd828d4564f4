// Reads a directory tree into a value that tests can compare.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/support/os/files.hpp"

namespace squall::harness::test {

/// By relative path: the type, and the link count and content of a file.
using Tree = std::map<std::string, std::string>;

inline Tree tree_of(const std::string& root) {
    Tree tree;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(root)) {
        tree[entry.path().string().substr(root.size() + 1)] =
            entry.is_symlink() ? "link to " + std::filesystem::read_symlink(entry).string()
            : entry.is_directory()
                ? "directory"
                : std::to_string(entry.hard_link_count()) + ":" + os::content_of(entry.path());
    }
    return tree;
}

}  // namespace squall::harness::test
