#include "harness/cli/maelstrom_flags.hpp"

#include <array>
#include <string_view>

#include <CLI/CLI.hpp>

#include "harness/support/remark.hpp"

namespace squall::harness::cli {
namespace {

struct Counterpart {
    const char* flag;
    bool takes_value;
    std::string_view usual;  ///< A value that needs no word, since it is what Squall does.
    std::string_view instead;
};

/// docs/reference/maelstrom.md shows the same table.
constexpr std::array counterparts{
    Counterpart{"--topology",
                true,
                "",
                "applies to the workload broadcast, which Squall does not have; Raft nodes learn "
                "of one another from init"},
    Counterpart{"--latency-dist",
                true,
                "constant",
                "--latency is constant; --faults packet uses other distributions"},
    Counterpart{"--log-net-send",
                false,
                "",
                "Squall does not log messages; --log-stderr shows what the nodes log"},
    Counterpart{"--log-net-recv",
                false,
                "",
                "Squall does not log messages; --log-stderr shows what the nodes log"},
    Counterpart{"--max-txn-length", true, "4", "transactions have up to four steps"},
    Counterpart{"--max-writes-per-key",
                true,
                "",
                "a key has up to 32 transactions; --keys sets the number of keys in use"},
    Counterpart{"--leave-db-running", false, "", "Squall always ends the nodes with the run"},
    Counterpart{"--no-ssh", false, "", "Squall always runs the nodes on this machine"},
};

}  // namespace

void add_maelstrom_flags(CLI::App& command) {
    for (const Counterpart& entry : counterparts) {
        const auto say = [&entry](const std::string& value) {
            if (value.empty() || value != entry.usual) {
                remark("squall: {}: {}\n", entry.flag, entry.instead);
            }
        };
        CLI::Option* option = entry.takes_value
                                  ? command.add_option_function<std::string>(entry.flag, say)
                                  : command.add_flag_callback(entry.flag, [say] { say(""); });
        option->group("");
    }
}

}  // namespace squall::harness::cli
