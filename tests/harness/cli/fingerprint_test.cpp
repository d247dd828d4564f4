#include "harness/jobs/experiment/fingerprint.hpp"

#include <filesystem>

#include "command.hpp"

namespace squall::harness::cli {
namespace {

class Judged : public Command {
  protected:
    Judged() {
        write("raft.py", "first");
        write("store.py", "first");
    }

    [[nodiscard]] std::string path(const char* name) const { return directory_ + "/" + name; }

    [[nodiscard]] experiment::Fingerprint now() const {
        experiment::Fingerprint fingerprint;
        fingerprint.add_command({"python3", path("raft.py"), "--store=" + path("store.py"), "-v"});
        return fingerprint;
    }
};

TEST_F(Judged, IsTheSameWhileNothingChanges) {
    EXPECT_EQ(now().change_since(now().text()), "");
}

TEST_F(Judged, ChangesWithTheContentOfEveryFileOfTheCommand) {
    const std::string before = now().text();

    write("raft.py", "other");
    EXPECT_EQ(now().change_since(before), path("raft.py") + " has changed since then");
    write("raft.py", "first");
    EXPECT_EQ(now().change_since(before), "");
    write("store.py", "other");
    EXPECT_EQ(now().change_since(before), path("store.py") + " has changed since then");
    fs::remove(path("store.py"));
    EXPECT_EQ(now().change_since(before), path("store.py") + " is no longer used");
}

TEST_F(Judged, ChangesWithWhatIsSaidOfAVersion) {
    experiment::Fingerprint first;
    first.add("the compiler", "12.1");
    experiment::Fingerprint second;
    second.add("the compiler", "12.2");

    EXPECT_EQ(second.change_since(first.text()), "the compiler has changed since then");
    EXPECT_EQ(second.change_since(experiment::Fingerprint().text()),
              "the compiler was not used before");
}

TEST_F(Judged, IsUnknownOfWhatEarlierVersionsKept) {
    EXPECT_NE(now().change_since("").find("earlier version"), std::string::npos);
    EXPECT_NE(now().change_since("cut {").find("earlier version"), std::string::npos);
}

}  // namespace
}  // namespace squall::harness::cli
