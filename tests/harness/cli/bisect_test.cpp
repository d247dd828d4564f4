// `squall bisect` in a repository of its own, whose program is a script.
#include <cstdlib>
#include <string>

#include "tests/harness/cli/command.hpp"

namespace squall::harness::cli {
namespace {

class Bisect : public Command {
  protected:
    void SetUp() override {
        sh("git init --quiet --initial-branch main .");
        for (const char* const change : {"first", "other", "forgetful", "last"}) {
            if (std::string(change) == "first") {
                write_node("");
            } else if (std::string(change) == "forgetful") {
                write_node("Journal.write = lambda self, op: self.replay([*op[:-2], 7, op[-1]])");
            }
            write("notes", change);
            sh("git add node.py notes && git -c user.name=n -c user.email=n@localhost commit "
               "--quiet -m 'the " +
               std::string(change) + " change'");
        }
    }

    void sh(const std::string& command) const {
        ASSERT_EQ(std::system(("cd " + directory_ + " && " + command).c_str()), 0) << command;
    }

    /// The example store, changed by a line of Python.
    void write_node(const std::string& change) const {
        write("node.py",
              "#!/usr/bin/env python3\nimport runpy, sys\nsys.path.insert(0, '" EXAMPLES
              "')\nfrom maelstrom import Journal\n" +
                  change + "\nrunpy.run_path('" EXAMPLES "/store.py', run_name='__main__')\n");
        sh("chmod +x node.py");
    }
};

TEST_F(Bisect, NamesTheCommitThatBroughtTheFailure) {
    const Outcome failed = squall(
        "run --bin ./node.py --nodes 1 --faults none --rate 200 --time-limit 1 --min-ok 100 --seed "
        "1 --out run");
    ASSERT_EQ(failed.code, 1) << failed.output;

    const Outcome outcome =
        squall("bisect HEAD~3 main --plan run/plan.json --build true --out found");

    EXPECT_EQ(outcome.code, 0) << outcome.output;
    EXPECT_NE(outcome.output.find("first bad commit: "), std::string::npos) << outcome.output;
    EXPECT_NE(outcome.output.find("the forgetful change\n  failing runs are kept in found"),
              std::string::npos)
        << outcome.output;
}

TEST_F(Bisect, SaysWhatIsWrongWithACommitOrAPlan) {
    write("plan.json",
          R"({"squall_plan": 1, "system": "maelstrom", "workload": "lin-kv", )"
          R"("nodes": 1, "program": ["/bin/cat"]})");

    const auto expect_refused = [&](const std::string& flags, const std::string& words) {
        const Outcome outcome = squall("bisect " + flags);
        EXPECT_EQ(outcome.code, 64) << outcome.output;
        EXPECT_NE(outcome.output.find(words), std::string::npos) << outcome.output;
    };
    expect_refused("HEAD~3 main --plan plan.json --build true", "is not in this repository");
    write("plan.json",
          R"({"squall_plan": 1, "system": "maelstrom", "workload": "lin-kv", )"
          R"("nodes": 1, "program": [")" +
              directory_ + R"(/node.py"]})");
    expect_refused("HEAD~3 main --plan plan.json", "--build");
    expect_refused("HEAD~3 nowhere --plan plan.json --build true", "no commit \"nowhere\"");
    expect_refused("main HEAD~3 --plan plan.json --build true", "does not come after");
}

}  // namespace
}  // namespace squall::harness::cli
