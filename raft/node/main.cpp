#include <iostream>
#include <string_view>
#include <variant>

#include "raft/node/admin.hpp"
#include "raft/node/node.hpp"
#include "raft/node/options.hpp"
#include "raft/node/recover.hpp"

int main(int argc, char** argv) {
    using namespace squall::raft::node;
    if (argc > 1 && std::string_view(argv[1]) == "admin") {
        return run_admin(argc - 1, argv + 1);
    }
    if (argc > 1 && std::string_view(argv[1]) == "recover") {
        return run_recover(argc - 1, argv + 1);
    }
    auto parsed = parse_options(argc, argv);
    if (const auto* usage = std::get_if<Usage>(&parsed)) {
        std::cout << usage->out;
        std::cerr << usage->error;
        return usage->exit_code;
    }
    return run_node(std::get<Options>(std::move(parsed)));
}
