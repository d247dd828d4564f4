// What the private network of described services costs: how long its set-up takes for five nodes,
// and how long it takes until a cut is in force, counted from the decision to the moment at which
// the rule holds. Needs the right to make network namespaces, as `squall run` does.
#include <algorithm>
#include <chrono>
#include <memory>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/link/link_thread.hpp"
#include "harness/drivers/process/netns/node_network.hpp"
#include "harness/drivers/process/netns/packet_switch.hpp"
#include "harness/support/os/user_namespace.hpp"

namespace {

using namespace squall::harness::process;
using Clock = std::chrono::steady_clock;

constexpr squall::history::NodeId nodes = 5;
constexpr int set_ups = 20;
constexpr int cuts = 1000;

void print(const char* what, std::vector<double> times_ms) {
    std::ranges::sort(times_ms);
    fmt::print("{}: median {:.2f} ms, longest {:.2f} ms, of {}\n",
               what,
               times_ms[times_ms.size() / 2],
               times_ms.back(),
               times_ms.size());
}

template <typename Work>
double time_ms(const Work& work) {
    const Clock::time_point begin = Clock::now();
    work();
    return std::chrono::duration<double, std::milli>(Clock::now() - begin).count();
}

}  // namespace

int main() {
    squall::harness::os::gain_network_rights();
    std::unique_ptr<NodeNetwork> network;
    std::vector<double> times;
    for (int i = 0; i < set_ups; ++i) {
        network.reset();
        times.push_back(time_ms([&] { network = std::make_unique<NodeNetwork>(nodes); }));
    }
    print("network of five nodes set up", times);

    boost::asio::io_context io;
    LinkThread links(io, [&](boost::asio::io_context& thread) {
        return std::make_unique<PacketSwitch>(thread, *network, nodes, 1);
    });
    times.clear();
    for (int i = 0; i < cuts; ++i) {
        const bool cut = i % 2 == 0;
        std::map<squall::nemesis::Link, squall::nemesis::LinkRule> rules;
        for (squall::history::NodeId other = 2; other <= nodes; ++other) {
            rules[{1, other}].cut = cut;
            rules[{other, 1}].cut = cut;
        }
        times.push_back(time_ms([&] {
            bool done = false;
            links.apply(rules, [&done](const LinkReadings& /*before*/) { done = true; });
            while (!done) {
                io.restart();
                io.run_one_for(std::chrono::seconds(1));
            }
        }));
    }
    print("node cut off or healed", times);
}
