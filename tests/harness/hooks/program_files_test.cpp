// The identity of a service changes with every file that it runs, and with no file that it writes.
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "harness/jobs/experiment/fingerprint.hpp"
#include "harness/jobs/experiment/service.hpp"
#include "harness/support/os/files.hpp"

namespace squall::harness::experiment {
namespace {

class ServiceIdentity : public testing::Test {
  protected:
    void write(const std::string& name, const std::string& text) const {
        std::ofstream(folder.path() + "/" + name, std::ios::app) << text;
    }

    /// Returns whether a change of the file changes the identity of a service with these fields.
    [[nodiscard]] bool depends_on(const std::string& file, const std::string& fields) const {
        std::ofstream(folder.path() + "/s.toml")
            << "system.name = 's'\nclient.read.request = 'GET /'\n"
            << fields;
        write(file, "# first\n");
        const std::string before = identity();
        write(file, "# second\n");
        return identity() != before;
    }

    [[nodiscard]] std::string identity() const {
        Plan plan;
        plan.service_file = folder.path() + "/s.toml";
        apply_description(plan, {});
        Fingerprint fingerprint;
        fingerprint.add_program(plan);
        return fingerprint.text();
    }

    os::ScratchDirectory folder{""};
};

TEST_F(ServiceIdentity, IncludesScriptsBehindAnInterpreterOrAShell) {
    EXPECT_TRUE(depends_on("a.py", "node.command = ['env', 'X=1', 'python3', '{folder}/a.py']"));
    EXPECT_TRUE(
        depends_on("b.py", R"(node.command = ['sh', '-c', 'cd "{folder}" && exec python3 b.py'])"));
    EXPECT_TRUE(depends_on("c.yml", "node.command = ['true', '--config={folder}/c.yml']"));
    EXPECT_TRUE(
        depends_on("d.sh", "node.command = ['true']\nchecker.command = ['sh', '{folder}/d.sh']"));
    EXPECT_FALSE(depends_on("e.py", "node.command = ['true']"));
}

TEST_F(ServiceIdentity, FollowsWrappersAndImports) {
    write("run.sh", "#!/bin/sh\nexec python3 \"$(dirname \"$0\")/main.py\"\n");
    write("main.py", "from storage import Log\n");

    EXPECT_TRUE(depends_on("storage.py", "node.command = ['sh', '{folder}/run.sh']"));
}

TEST_F(ServiceIdentity, FollowsPackagesAndTheFilesOfEachNode) {
    std::filesystem::create_directory(folder.path() + "/pkg");
    write("main.py", "import os, second\nfrom pkg import mod\n");
    const std::string script = "node.command = ['sh', '{folder}/main.py']";

    EXPECT_TRUE(depends_on("second.py", script));
    EXPECT_TRUE(depends_on("pkg/mod.py", script));
    EXPECT_TRUE(depends_on("pkg/mod.py", "node.command = ['true', '-m', 'pkg.mod']"));
    EXPECT_TRUE(depends_on("n3.yml", "node.command = ['true', '{folder}/{node}.yml']"));
    EXPECT_TRUE(depends_on(
        "a.lua",
        "node = {command = ['true'], file = [{name = 'c', text = 'load {folder}/a.lua'}]}"));
}

TEST_F(ServiceIdentity, LeavesOutOutput) {
    write("main.py", "open('state.json', 'w')\n");

    EXPECT_FALSE(depends_on("out.txt", "node.command = ['sh', '-c', 'true >> {folder}/out.txt']"));
    EXPECT_FALSE(depends_on("state.json", "node.command = ['sh', '{folder}/main.py']"));
}

}  // namespace
}  // namespace squall::harness::experiment
