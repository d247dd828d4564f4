// Named counters in LevelDB, replicated by a cluster that grows from one process:
//
//     leveldb_counters 1 127.0.0.1:7001 data-1
//     leveldb_counters 2 127.0.0.1:7002 data-2 127.0.0.1:7001
//
// A line NAME on standard input increments that counter, and ?NAME reads it. After a restart, a
// process continues with its database and applies no command twice.
#include <filesystem>
#include <iomanip>
#include <iostream>
#include <map>
#include <memory>
#include <stdexcept>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <leveldb/db.h>
#include <leveldb/write_batch.h>

#include "raft/api/member.hpp"
#include "raft/replica/streaming_state_machine.hpp"

namespace {

using namespace squall::raft;

void check(const leveldb::Status& status) {
    if (!status.ok()) {
        throw std::runtime_error("LevelDB: " + status.ToString());
    }
}

/// The keys are "applied", "counter/NAME" and "receipt/INDEX".
class Counters final : public replica::StreamingStateMachine, public replica::DurableState {
  public:
    explicit Counters(leveldb::DB& database) : database_(database) {}

    std::optional<replica::Outcome> apply(std::string_view name) override {
        const std::string key = fmt::format("counter/{}", name);
        const std::string value = std::to_string(std::stoull(read(key).value_or("0")) + 1);
        uncommitted_[key] = value;
        return replica::Outcome{true, value};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view name) const override {
        return read(fmt::format("counter/{}", name)).value_or("0");
    }

    void save(std::ostream& out) const override {
        scan("counter/", "counter0", [&](const leveldb::Iterator& at) {
            out << std::quoted(at.key().ToString()) << at.value().ToString() << '\n';
        });
    }

    [[nodiscard]] bool load(std::istream& in) override {
        erase("counter/", "counter0");
        for (std::string key, value; in >> std::quoted(key) >> value;) {
            check(database_.Put({}, key, value));
        }
        return in.eof();
    }

    [[nodiscard]] Index applied() const override {
        return std::stoull(read("applied").value_or("0"));
    }

    /// The write is atomic. It needs no sync, because the log has the commands.
    void commit(Index index, std::string_view receipt) override {
        leveldb::WriteBatch batch;
        for (const auto& [key, value] : uncommitted_) {
            batch.Put(key, value);
        }
        batch.Put("applied", std::to_string(index));
        batch.Put(receipt_key(index), std::string(receipt));
        check(database_.Write({}, &batch));
        uncommitted_.clear();
    }

    [[nodiscard]] std::optional<std::string> receipt(Index index) const override {
        return read(receipt_key(index));
    }

    void discard_receipts(Index before) override { erase(receipt_key(0), receipt_key(before)); }

  private:
    [[nodiscard]] static std::string receipt_key(Index index) {
        return fmt::format("receipt/{:020}", index);
    }

    [[nodiscard]] std::optional<std::string> read(const std::string& key) const {
        if (const auto found = uncommitted_.find(key); found != uncommitted_.end()) {
            return found->second;
        }
        std::string value;
        const leveldb::Status status = database_.Get({}, key, &value);
        if (status.IsNotFound()) {
            return std::nullopt;
        }
        check(status);
        return value;
    }

    /// Visits the keys from `begin` up to, but excluding, `end`.
    template <typename Visit>
    void scan(const std::string& begin, const std::string& end, const Visit& visit) const {
        const std::unique_ptr<leveldb::Iterator> at(database_.NewIterator({}));
        for (at->Seek(begin); at->Valid() && at->key().compare(end) < 0; at->Next()) {
            visit(*at);
        }
        check(at->status());
    }

    void erase(const std::string& begin, const std::string& end) {
        scan(begin, end, [&](const auto& at) { check(database_.Delete({}, at.key())); });
    }

    leveldb::DB& database_;
    std::map<std::string, std::string> uncommitted_;
};

void serve(NodeId id,
           const std::string& address,
           const std::string& directory,
           const std::vector<std::string>& peers) {
    std::filesystem::create_directories(directory);
    leveldb::Options options;
    options.create_if_missing = true;
    options.paranoid_checks = true;  // Otherwise recovery skips damaged commits.
    leveldb::DB* opened = nullptr;
    check(leveldb::DB::Open(options, directory + "/leveldb", &opened));
    const std::unique_ptr<leveldb::DB> database(opened);

    api::Member member(
        {address, [&] { return std::make_unique<Counters>(*database); }, directory + "/log"});
    if (member.can_resume()) {
        member.resume(id);
    } else if (peers.empty()) {
        member.lead(id);
    } else if (const auto leader = api::find_leader_info(peers)) {
        member.join(id, *leader);
    } else {
        throw std::runtime_error("no member is reachable; start one first");
    }
    const api::Mailbox mailbox = member.mailbox();
    for (std::string line; std::getline(std::cin, line);) {
        const replica::Reply reply =
            (line.starts_with('?') ? mailbox.query(line.substr(1)) : mailbox.send(line)).get();
        std::cout << reply.value.value_or(reply.message) << '\n' << std::flush;
    }
}

}  // namespace

int main(int argc, char** argv) {
    const std::vector<std::string> arguments(argv + 1, argv + argc);
    if (arguments.size() < 3 || arguments[0].empty() || arguments[0].size() > 9 ||
        arguments[0].find_first_not_of("0123456789") != std::string::npos) {
        std::cerr << "usage: leveldb_counters ID HOST:PORT DIRECTORY [MEMBER_HOST:PORT...]\n";
        return 64;
    }
    try {
        const auto id = static_cast<NodeId>(std::stoul(arguments[0]));
        serve(id, arguments[1], arguments[2], {arguments.begin() + 3, arguments.end()});
    } catch (const std::exception& error) {
        std::cerr << error.what() << "\n";
        return 1;
    }
}
