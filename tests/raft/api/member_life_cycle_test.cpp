// The life cycle of Member and Mailbox, over TCP and with directories.
#include <atomic>
#include <map>
#include <vector>

#include <rapidcheck.h>

#include "raft/storage/posix_disk.hpp"
#include "tests/raft/api/life_cycle.hpp"
#include "tests/raft/api/member_setup.hpp"

namespace squall::raft::api::member_test {
namespace {

class Members final : public Subject {
  public:
    Members() {
        for (NodeId id = 1; id <= life_cycle_nodes; ++id) {
            Place& place = places_[id];
            place.parts = durable_parts(scratch_, id);
            place.parts.config.snapshot_interval = 8;
            place.parts.config.core.compaction_margin = 0;
            place.parts.make_state_machine = [this] {
                return broken_ ? throw std::runtime_error("broken") : std::make_unique<Text>();
            };
            static_cast<void>(member(id));
        }
    }

    void found(NodeId id) override {
        RC_ASSERT_FALSE(member(id).can_resume());
        member(id).lead(id);
        keep_mailbox(id);
    }

    void join(NodeId id, NodeId through) override {
        RC_ASSERT_FALSE(member(id).can_resume());
        const auto leader = find_leader_info({places_.at(through).parts.listen}, long_enough);
        RC_ASSERT(leader.has_value());
        member(id).join(id, *leader);
        keep_mailbox(id);
    }

    void restart(NodeId id) override {
        RC_ASSERT(member(id).can_resume());
        member(id).resume(id);
        keep_mailbox(id);
    }

    void fail_to_start(NodeId id, bool running, unsigned way) override {
        Member& failing = member(id);
        const bool resumes = failing.can_resume();
        if (running || way == 0) {
            RC_ASSERT_THROWS_AS(failing.lead(no_node), std::invalid_argument);
        } else {
            failing.stop();
            std::optional<TcpTransport> occupant;
            if (way == 1) {
                occupant.emplace(id, places_.at(id).parts.listen);
            }
            broken_ = way == 2;
            RC_ASSERT_THROWS_AS(resumes ? failing.resume(id) : failing.lead(id),
                                std::runtime_error);
            broken_ = false;
        }
        RC_ASSERT(failing.can_resume() == resumes);
    }

    void remove(NodeId id, bool running, NodeId through) override {
        const Mailbox mailbox = member(through).mailbox();
        const auto reply =
            id == through ? mailbox.leave(long_enough) : mailbox.remove(id, long_enough);
        RC_ASSERT(reply.status == replica::ReplyStatus::ok);
        if (running) {
            RC_ASSERT(eventually([&] { return !member(id).can_resume(); }));
        } else {
            member(id).stop();
            await_directory(id);
            std::filesystem::remove_all(scratch_.of(id));  // It has missed its removal.
        }
    }

    void stop(NodeId id) override {
        if (const auto& existing = places_.at(id).member) {
            existing->stop();
        }
    }

    void destroy(NodeId id) override { places_.at(id).member = nullptr; }

    void send(NodeId id, std::string command, Done done) override {
        places_.at(id).mailboxes.back().send(std::move(command), std::move(done));
    }

    std::future<replica::Reply> query(NodeId id) override { return member(id).mailbox().query(""); }

  private:
    struct Place {
        MemberParts parts;
        std::unique_ptr<Member> member;
        std::vector<Mailbox> mailboxes;  ///< They all outlive their incarnations.
    };

    /// After a destruction in a callback, another thread releases the directory.
    void await_directory(NodeId id) const {
        RC_ASSERT(eventually([&] {
            try {
                const storage::PosixDisk locked(scratch_.of(id));
                return true;
            } catch (const storage::DiskError&) {
                return false;
            }
        }));
    }

    Member& member(NodeId id) {
        Place& place = places_.at(id);
        if (place.member == nullptr) {
            await_directory(id);
            place.member = std::make_unique<Member>(place.parts);
            keep_mailbox(id);
        }
        return *place.member;
    }

    void keep_mailbox(NodeId id) {
        Place& place = places_.at(id);
        place.mailboxes.push_back(place.member->mailbox());
    }

    Scratch scratch_;
    std::atomic<bool> broken_ = false;
    std::map<NodeId, Place> places_;
};

TEST(MemberLifeCycle, KeepsConfirmedCommandsAndCompletesEveryRequest) {
    check_life_cycle([] { return std::make_unique<Members>(); });
}

}  // namespace
}  // namespace squall::raft::api::member_test
