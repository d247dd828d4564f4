// What a verdict depends on besides plan and seed: squall itself and the programs that were run, by
// their content. Whatever is gone on with later (a suite, a scorecard, a shrinking, a build) keeps
// it, and is begun anew when something has changed.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "harness/run/plan/plan.hpp"

namespace squall::harness::experiment {

[[nodiscard]] std::string hash_text(std::string_view content);

/// "unreadable" where it cannot be read.
[[nodiscard]] std::string hash_of_file(const std::filesystem::path& path);

class Fingerprint {
  public:
    /// Of squall alone.
    Fingerprint();

    /// The program, which is looked for in PATH if need be, and each argument that is a file: where
    /// the program is an interpreter or a virtual machine, one of them is what is judged. A file
    /// that cannot be read counts as such.
    void add_command(const std::vector<std::string>& words);

    /// The same for the program of a plan, with a service's definition, client program and hooks.
    void add_program(const Plan& plan);

    /// Something else that tells versions apart, such as what a compiler says of itself.
    void add(const std::string& what, std::string_view content);

    /// In one line.
    [[nodiscard]] std::string text() const;

    /// Why what was kept under the text `before` does not count any more: "raft.py has changed
    /// since". Empty: it does. The empty text, which earlier versions kept, tells nothing, so that
    /// nobody knows what was judged.
    [[nodiscard]] std::string change_since(std::string_view before) const;

  private:
    std::map<std::string, std::string> hashes_;
};

}  // namespace squall::harness::experiment
