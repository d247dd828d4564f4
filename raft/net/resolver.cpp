#include "raft/net/resolver.hpp"

#include <system_error>
#include <thread>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <pthread.h>

namespace squall::raft::net {

namespace {

/// Further addresses of a name are ignored.
constexpr std::size_t most_addresses = 16;

}  // namespace

Resolved look_up(const std::string& host) {
    boost::system::error_code error;
    if (const auto ip = boost::asio::ip::make_address(host, error); !error) {
        return {{ip}};
    }
    boost::asio::io_context io;
    boost::asio::ip::tcp::resolver resolver(io);
    Resolved result;
    // Asio's default flags omit the address families that only the loopback interface has.
    for (const auto& entry :
         resolver.resolve(host, "0", boost::asio::ip::resolver_base::numeric_service, error)) {
        if (result.addresses.size() < most_addresses) {
            result.addresses.push_back(entry.endpoint().address());
        }
    }
    if (result.addresses.empty()) {
        result.problem = "cannot resolve the name: " + error.message();
    }
    return result;
}

std::shared_ptr<Resolver> Resolver::system() {
    static const auto resolver = std::make_shared<Resolver>(look_up);
    return resolver;
}

std::shared_ptr<const void> Resolver::resolve(const std::string& host, Done done) {
    const auto self = shared_from_this();
    const auto callback = std::make_shared<const Done>(std::move(done));
    std::shared_ptr<const void> request(callback.get(), [self, host, callback](const void*) {
        const std::scoped_lock lock(self->mutex_);
        if (const auto found = self->waiting_.find(host); found != self->waiting_.end()) {
            found->second.erase(callback.get());
        }
    });
    {
        const std::scoped_lock lock(mutex_);
        const auto [entry, first] = waiting_.try_emplace(host);
        entry->second.insert(callback.get());
        if (!first) {
            return request;
        }
    }
    try {
        std::thread([self, host] {
            ::pthread_setname_np(::pthread_self(), "raft-resolve");
            self->finish(host, self->look_up_(host));
        }).detach();
    } catch (const std::system_error& error) {
        finish(host, {{}, std::string("cannot resolve the name: ") + error.what()});
    }
    return request;
}

void Resolver::finish(const std::string& host, const Resolved& result) {
    // The lock keeps each request, and so its owner, alive during the call.
    const std::scoped_lock lock(mutex_);
    for (const Done* done : waiting_.at(host)) {
        (*done)(result);
    }
    waiting_.erase(host);
}

}  // namespace squall::raft::net
