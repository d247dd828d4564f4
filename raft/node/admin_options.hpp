// The command line of `raft-node admin`: which members to ask, and for what.
#pragma once

#include <chrono>
#include <cstdint>
#include <variant>
#include <vector>

#include "raft/membership.hpp"
#include "raft/node/options.hpp"

namespace squall::raft::node {

struct AdminOptions {
    std::vector<net::Address> members;  ///< Their ports for administration.
    std::uint64_t cluster = 0;          ///< 0: whichever answers.
    std::vector<MemberChange> changes;
    std::map<NodeId, std::uint32_t> priorities;  ///< Of members that keep their role.
    Settings settings;
    std::chrono::seconds patience{0};
    std::optional<net::TlsFiles> tls;
};

[[nodiscard]] std::variant<AdminOptions, Usage> parse_admin_options(int argc,
                                                                    const char* const* argv);

}  // namespace squall::raft::node
