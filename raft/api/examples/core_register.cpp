// A key-value service on the raw `Core` (docs/reference/api/core.md): one thread, a log on disk,
// and reads and writes that stay linearizable whatever fails. It runs under test as it is:
//
//     squall run --bin build/release/examples/core_register --nodes 3
//
// A service of your own has sockets instead of `MaelstromNode`. Everything else can stay.
#include <chrono>
#include <cstdio>
#include <exception>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <nlohmann/json.hpp>

#include "raft/api/drawn.hpp"
#include "raft/api/maelstrom.hpp"
#include "raft/api/maelstrom_members.hpp"
#include "raft/core.hpp"
#include "raft/crc32c.hpp"
#include "raft/runtime/trace_writer.hpp"
#include "raft/storage/disk_id.hpp"
#include "raft/storage/posix_disk.hpp"
#include "raft/storage/storage.hpp"

namespace {

using namespace squall::raft;
using api::MaelstromNode;
using nlohmann::json;
using Error = MaelstromNode::Error;
using Kind = MaelstromNode::Kind;
using Request = MaelstromNode::Request;

Time now() {
    return std::chrono::steady_clock::now().time_since_epoch();
}

/// What the log holds.
struct Command {
    bool compares = false;
    std::string key;
    std::string expected;
    std::string value;
    bool creates = false;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Command, compares, key, expected, value, creates)

/// The state that every node computes from the same log.
class Store {
  public:
    /// Why it was not done.
    std::optional<Error> apply(const std::string& bytes) {
        Command command;
        try {
            json::parse(bytes).get_to(command);
        } catch (const json::exception&) {
            return Error::unavailable;  // Every node skips it.
        }
        const auto found = values_.find(command.key);
        if (command.compares && found == values_.end() && !command.creates) {
            return Error::no_such_key;
        }
        if (command.compares && found != values_.end() && found->second != command.expected) {
            return Error::other_value;
        }
        hash_ -= found == values_.end() ? 0 : crc32c(found->first + found->second);
        hash_ += crc32c(command.key + command.value);
        values_[command.key] = command.value;
        return std::nullopt;
    }

    [[nodiscard]] const std::string* find(const std::string& key) const {
        const auto found = values_.find(key);
        return found == values_.end() ? nullptr : &found->second;
    }

    [[nodiscard]] std::string save() const { return json(values_).dump(); }

    void restore(const std::string& saved) {
        json::parse(saved).get_to(values_);
        hash_ = 0;
        for (const auto& [key, value] : values_) {
            hash_ += crc32c(key + value);
        }
    }

    /// For the trace, by which Squall compares the nodes.
    [[nodiscard]] std::uint64_t hash() const { return hash_; }

  private:
    std::map<std::string, std::string> values_;
    std::uint64_t hash_ = 0;
};

class Service {
  public:
    explicit Service(MaelstromNode& node)
        : node_(node),
          disk_(api::data_directory()),
          storage_(disk_, {.node = node.names().id}),
          trace_(runtime::TraceWriter::from_environment(node.names().id)),
          core_(start(storage_.take_recovered())) {}

    void run() {
        api::serve_members(
            node_,
            [this] {
                const Status status = core_.status();
                return api::MembersView{status.role == Role::leader,
                                        status.term,
                                        core_.members(),
                                        core_.members_settled()};
            },
            [this](const std::vector<MemberChange>& changes) {
                // A refusal needs no handling, because the request is repeated.
                LogId entry;
                static_cast<void>(is_transfer(changes)
                                      ? core_.transfer_leadership(now(), changes.front().node)
                                      : core_.change_members(now(), changes, &entry));
            });
        while (take_events()) {
            core_.tick(now());
            while (carry_out(core_.take_ready())) {
            }
        }
    }

  private:
    struct Write {
        Term term = 0;
        Request request;
    };

    Core start(Recovered recovered) {
        if (recovered.snapshot) {
            restore(*recovered.snapshot);
        }
        CoreConfig config = api::core_config(node_.names());
        config.seed = config.id;
        config.disk = storage::identify(disk_, api::drawn());
        config.begins_at = newest_level;  // Members can change from the start.
        config.traces = trace_ != nullptr;
        return {config, std::move(recovered), store_.hash(), now()};
    }

    void trace(const std::vector<TraceEvent>& events) {
        if (trace_ != nullptr) {
            trace_->write(now(), events);
        }
    }

    /// Waits until the core wants to act. What has come by then shares one write to the disk.
    /// False: the input has ended.
    bool take_events() {
        Duration patience = core_.next_deadline() - now();
        for (int count = 0; count < 1000; ++count) {
            MaelstromNode::Event event = node_.next(std::exchange(patience, {}));
            if (const auto* message = std::get_if<MaelstromNode::Message>(&event)) {
                if (auto envelope = decode(message->bytes, message->from, node_.names().id)) {
                    core_.step(now(), std::move(*envelope));
                }
            } else if (auto* request = std::get_if<Request>(&event)) {
                take(std::move(*request));
            } else {
                return std::holds_alternative<MaelstromNode::Nothing>(event);
            }
        }
        return true;
    }

    void take(Request request) {
        if (request.kind == Kind::leader) {
            const Status status = core_.status();
            node_.answer_leader(request, status.leader, status.term);
        } else if (request.kind == Kind::read) {
            if (const std::optional<ReadId> read = core_.read_index(now())) {
                reads_.emplace(*read, std::move(request));
            } else {
                node_.answer_error(request, Error::unavailable, "not the leader");
            }
        } else {
            const json command = Command{request.kind == Kind::cas,
                                         request.key,
                                         request.expected,
                                         request.value,
                                         request.create};
            LogId entry;
            if (core_.propose(now(), {command.dump()}, &entry)) {
                node_.answer_error(request, Error::unavailable, "not the leader, or overloaded");
            } else {
                writes_[entry.index] = {entry.term, std::move(request)};
            }
        }
    }

    /// Does what the core wants. True: something new may follow from it.
    bool carry_out(const Ready& ready) {
        trace(ready.trace);
        for (const Envelope& message : ready.messages) {
            node_.send(message.to, encode(message));
        }
        if (ready.restore) {
            restore(*ready.restore);
            trace({SnapshotTrace{true, applied_, store_.hash()}});
        }
        for (const Entry& entry : ready.committed) {
            apply(entry);
        }
        for (const ReadState& read : ready.reads) {
            finish(read);
        }
        serve_reads();
        if (!ready.persist.empty()) {
            storage_.write(ready.persist);
            core_.on_persisted(now(), ready.persist.back().id);
        }
        return !ready.persist.empty();
    }

    void apply(const Entry& entry) {
        applied_ = entry.id();
        std::optional<Error> error;
        if (entry.kind == EntryKind::command) {
            error = store_.apply(entry.data);
        }
        trace({ApplyTrace{entry.index, {entry.term}, {store_.hash()}}});
        const auto write = writes_.extract(entry.index);
        if (write && write.mapped().term != entry.term) {
            // Another leader has put this entry in the place of ours, which is gone for good.
            node_.answer_error(write.mapped().request, Error::unavailable, "not the leader");
        } else if (write && error) {
            node_.answer_error(write.mapped().request, *error);
        } else if (write) {
            node_.answer_done(write.mapped().request);
        }
        constexpr Index entries_per_snapshot = 1000;
        if (applied_.index % entries_per_snapshot == 0 &&
            !core_.members_at(applied_.index).voters.empty()) {
            auto data = std::make_shared<const std::string>(store_.save());
            core_.on_snapshot_taken(now(),
                                    {applied_, core_.members_at(applied_.index), std::move(data)},
                                    store_.hash());
        }
    }

    /// At the start, or from a leader that no longer has the entries that this node needs. Whether
    /// the writes among them were done is not known: their clients get no answer.
    void restore(const Snapshot& snapshot) {
        store_.restore(*snapshot.data);
        applied_ = snapshot.last;
        writes_.erase(writes_.begin(), writes_.upper_bound(applied_.index));
    }

    void finish(const ReadState& read) {
        auto request = reads_.extract(read.id);
        if (read.confirmed) {
            confirmed_reads_.emplace(read.index, std::move(request.mapped()));
        } else {
            node_.answer_error(request.mapped(), Error::unavailable, "not the leader any more");
        }
    }

    /// Those whose entries are applied.
    void serve_reads() {
        while (!confirmed_reads_.empty() && confirmed_reads_.begin()->first <= applied_.index) {
            const auto read = confirmed_reads_.extract(confirmed_reads_.begin());
            if (const std::string* value = store_.find(read.mapped().key)) {
                node_.answer_value(read.mapped(), *value);
            } else {
                node_.answer_error(read.mapped(), Error::no_such_key);
            }
        }
    }

    MaelstromNode& node_;
    storage::PosixDisk disk_;
    storage::Storage storage_;
    std::unique_ptr<runtime::TraceWriter> trace_;  ///< Null unless SQUALL_TRACE_DIR is set.
    Store store_;
    LogId applied_;
    std::map<Index, Write> writes_;  ///< Proposed here, by the index of their entries.
    std::map<ReadId, Request> reads_;
    std::multimap<Index, Request> confirmed_reads_;  ///< By the index that they have to see.
    Core core_;
};

}  // namespace

int main() {
    try {
        MaelstromNode node;
        Service(node).run();
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return 1;
    }
}
