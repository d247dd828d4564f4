// A Volume in a scratch directory after a script, such as "create a; write a 0 5 x; fsync a". It
// makes the calls that squall-disk makes for these operations.
#pragma once

#include <fcntl.h>
#include <map>
#include <sstream>
#include <stdexcept>
#include <string>
#include <unistd.h>

#include "harness/drivers/process/volume/volume.hpp"
#include "tests/harness/disk/tree.hpp"

namespace squall::harness::test {

class ScriptedVolume {
  public:
    ScriptedVolume(disk::Rules rules, const std::string& script) : files_(scratch_.path(), rules) {
        std::istringstream lines(script);
        for (std::string line; std::getline(lines, line, ';');) {
            std::istringstream words(line);
            std::string verb;
            std::string name;
            words >> verb >> name;
            if (!change_names(verb, name, words)) {
                change_file(verb, find(name), words);
            }
        }
    }

    [[nodiscard]] process::volume::Volume& files() { return files_; }

    /// Files get the modes 0600, 0601, ... in the order of their creation.
    [[nodiscard]] disk::InodeId with_mode(mode_t mode) const { return created_.at(mode); }

    Tree lose_power(const std::function<disk::Fate(disk::InodeId)>& fate_of) {
        process::volume::LossReport report;
        files_.forget_all();
        files_.lose_power(fate_of, report);
        return tree_of(scratch_.path());
    }

  private:
    disk::Entry entry(const std::string& name) {
        constexpr disk::InodeId root = process::volume::root_inode;
        const std::size_t slash = name.find('/');
        return {slash == std::string::npos ? root : files_.look_up({root, name.substr(0, slash)}),
                name.substr(slash + 1)};
    }

    disk::InodeId find(const std::string& name) {
        return name == "." ? process::volume::root_inode : files_.look_up(entry(name));
    }

    bool change_names(const std::string& verb, const std::string& name, std::istream& words) {
        std::string other;
        if (verb == "create") {
            const auto mode = static_cast<mode_t>(0600 + created_.size());
            created_[mode] = files_.create(entry(name), [mode](int in, const char* as) {
                return ::mknodat(in, as, S_IFREG | mode, 0);
            });
        } else if (verb == "mkdir") {
            files_.create(entry(name),
                          [](int in, const char* as) { return ::mkdirat(in, as, 0755); });
        } else if (verb == "link" && words >> other) {
            const std::string source = scratch_.path() + "/" + name;
            files_.create(entry(other), [&](int in, const char* as) {
                return ::linkat(AT_FDCWD, source.c_str(), in, as, 0);
            });
        } else if (verb == "rename" && words >> other) {
            files_.rename(entry(name), entry(other), 0);
        } else if (verb == "unlink") {
            files_.remove(entry(name), false);
        } else {
            return false;
        }
        return true;
    }

    void change_file(const std::string& verb, disk::InodeId id, std::istream& words) {
        disk::ByteRange range;
        char fill = 0;
        words >> range.begin >> range.end >> fill;
        if (verb == "write" || verb == "dsync") {
            files_.write(id, range.begin, std::string(range.end - range.begin, fill));
            if (verb == "dsync") {
                files_.sync(id, {range, true});
            }
        } else if (verb == "truncate") {
            files_.resize(id, range.begin);
        } else if (verb == "allocate" || verb == "punch") {
            files_.allocate(
                id, verb == "punch" ? FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE : 0, range);
        } else if (verb == "fsync" || verb == "fdatasync") {
            files_.sync(id, {.data_only = verb == "fdatasync"});
        } else if (verb == "touch") {
            files_.touch(id);
        } else if (verb != "writeback") {  // sync_file_range does not reach a FUSE server.
            throw std::invalid_argument("unknown operation " + verb);
        }
    }

    os::ScratchDirectory scratch_{""};
    process::volume::Volume files_;
    std::map<mode_t, disk::InodeId> created_;
};

}  // namespace squall::harness::test
