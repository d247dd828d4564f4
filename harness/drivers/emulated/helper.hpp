// A program of the user beside the nodes: a client, a hook or a decoder. It runs in the emulator,
// too, so that it repeats and reaches the nodes through simulated connections. Its steps take no
// time, and no fault touches it.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>

#include "harness/drivers/emulated/client_links.hpp"
#include "harness/drivers/emulated/launch.hpp"
#include "harness/drivers/lockstep/hosted_cluster.hpp"

namespace squall::harness::emulated {

class Helper : public std::enable_shared_from_this<Helper> {
  public:
    /// All must outlive the helpers.
    struct Context {
        const Plan& plan;
        const Surroundings& world;
        ClientLinks& links;
        lockstep::HostSession& session;
        std::function<void(const lockstep::HostFailure&)> failed;
        std::uint64_t started = 0;
    };

    Helper(Context& context, Launch launch);
    /// Kills the program.
    ~Helper();
    Helper(const Helper&) = delete;
    Helper& operator=(const Helper&) = delete;

    /// Adds to its standard input, and lets it run from now on. Only then are the callbacks used.
    void write(std::string_view bytes);

    /// Adds to its standard input, and runs it at once until it ends or, if `one_line`, has written
    /// one. Its clock may advance by `limit`, while that of the cluster stands still.
    void finish(std::string_view bytes, Duration limit, bool one_line);

    std::function<void()> on_output = [] {};
    std::function<void()> on_end = [] {};

    std::string output;
    std::string errors;
    std::optional<int> wait_status;  ///< Set once it has ended.
    lockstep::FileContents files;    ///< Of its data directory.

  private:
    void step_at(Time time);
    void step(Time time);
    void carry_out(lockstep::Effect&& effect);
    void send(lockstep::PeerMessage&& message);
    void change_files(lockstep::DiskOperation&& operation);

    Context& context_;
    std::string name_;
    std::string inbox_;
    std::set<std::string> connections_;
    Time clock_{};
    Time wake_ = Time::max();
    Time scheduled_ = Time::max();
    bool in_host_ = false;
};

}  // namespace squall::harness::emulated
