// A map that several processes share. The first one begins, others join it:
//
//     mailbox_map --listen 127.0.0.1:7001
//     mailbox_map --listen 127.0.0.1:7002 --join 127.0.0.1:7001
//
// Each reads lines from standard input: put KEY VALUE, get KEY, status, leave.
#include <cstdio>
#include <exception>
#include <iostream>
#include <map>
#include <random>
#include <string>
#include <vector>

#include "raft/api/member.hpp"

namespace {

using namespace squall::raft;

/// Commands are "KEY VALUE", questions are keys; its snapshot has one command a line.
class Map final : public replica::StateMachine {
  public:
    std::optional<replica::Outcome> apply(std::string_view command) override {
        const std::size_t space = command.find(' ');
        if (space == std::string_view::npos) {
            return std::nullopt;
        }
        values_[std::string(command.substr(0, space))] = command.substr(space + 1);
        return replica::Outcome{};
    }

    [[nodiscard]] std::optional<std::string> query(std::string_view key) const override {
        const auto found = values_.find(std::string(key));
        return found == values_.end() ? std::nullopt : std::optional(found->second);
    }

    [[nodiscard]] std::string snapshot() const override {
        std::string lines;
        for (const auto& [key, value] : values_) {
            lines.append(key).append(" ").append(value).append("\n");
        }
        return lines;
    }

    [[nodiscard]] bool restore(std::string_view lines) override {
        values_.clear();
        while (!lines.empty()) {
            const std::size_t end = lines.find('\n');
            if (end == std::string_view::npos || !apply(lines.substr(0, end))) {
                return false;
            }
            lines.remove_prefix(end + 1);
        }
        return true;
    }

  private:
    std::map<std::string, std::string> values_;
};

void print_status(const api::MailboxStatus& status) {
    for (const auto& peer : status.members) {
        std::cout << peer.id << " " << peer.address << (peer.reachable ? " up" : " down")
                  << (peer.id == status.leader ? " leads" : "") << "; ";
    }
    std::cout << status.waiting << " waiting\n";
}

/// False: this process has left.
bool carry_out(const std::string& line, const api::Mailbox& mailbox) {
    replica::Reply reply;
    if (line.starts_with("put ")) {
        reply = mailbox.send(line.substr(4)).get();
    } else if (line.starts_with("get ")) {
        reply = mailbox.query(line.substr(4)).get();
        reply.value = reply.value.value_or("no such key");
    } else if (line == "status") {
        print_status(mailbox.status());
        return true;
    } else if (line == "leave") {
        reply = mailbox.leave();
    } else {
        std::cout << "put KEY VALUE, get KEY, status or leave\n";
        return true;
    }
    const bool done = reply.status == replica::ReplyStatus::ok;
    std::cout << (done ? reply.value.value_or("ok") : "failed: " + reply.message) << "\n";
    return line != "leave" || !done;
}

}  // namespace

int main(int argc, char** argv) {
    const std::vector<std::string> arguments(argv + 1, argv + argc);
    if (arguments.size() < 2 || arguments[0] != "--listen" ||
        (arguments.size() > 2 && (arguments[2] != "--join" || arguments.size() == 3))) {
        std::cerr << "usage: mailbox_map --listen HOST:PORT [--join HOST:PORT...]\n";
        return 64;
    }
    try {
        api::Member member({arguments[1], [] { return std::make_unique<Map>(); }});
        if (arguments.size() == 2) {
            member.lead(1);
        } else {
            const auto leader = api::find_leader_info({arguments.begin() + 3, arguments.end()});
            if (!leader) {
                std::cerr << "none of the members after --join is reachable; is one up?\n";
                return 1;
            }
            // Nobody else draws the same number.
            member.join(std::random_device{}(), *leader);
        }
        std::cout << "listening " << member.address() << std::endl;
        std::string line;
        while (std::getline(std::cin, line) && carry_out(line, member.mailbox())) {
            std::cout << std::flush;
        }
    } catch (const std::exception& error) {
        std::cerr << error.what() << "\n";
        return 1;
    }
}
