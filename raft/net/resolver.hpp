// Resolves host names without blocking the caller. Nothing is cached, so a name may move.
//
// getaddrinfo cannot be interrupted, so each lookup has a detached thread that nothing waits for.
// Requests for a name share the lookup in flight. This bounds the threads, and a caller that
// retries with a short timeout still gets the result of a slow lookup.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/ip/address.hpp>

namespace squall::raft::net {

struct Resolved {
    std::vector<boost::asio::ip::address> addresses;
    std::string problem{};  ///< Why there are none.
};

/// Queries the system's resolver, unless `host` is an IP address. Blocks.
[[nodiscard]] Resolved look_up(const std::string& host);

/// Thread-safe. Its threads share its ownership, so it must be made with std::make_shared.
class Resolver : public std::enable_shared_from_this<Resolver> {
  public:
    using LookUp = std::function<Resolved(const std::string& host)>;
    /// Called on any thread; must neither block nor use the resolver.
    using Done = std::function<void(const Resolved&)>;

    explicit Resolver(LookUp function) : look_up_(std::move(function)) {}

    /// The process's resolver, which uses `look_up`.
    [[nodiscard]] static std::shared_ptr<Resolver> system();

    /// Calls `done` once, unless the returned request is destroyed first.
    [[nodiscard]] std::shared_ptr<const void> resolve(const std::string& host, Done done);

  private:
    void finish(const std::string& host, const Resolved& result);

    LookUp look_up_;
    std::mutex mutex_;
    std::map<std::string, std::set<const Done*>> waiting_;  ///< By lookup in flight.
};

}  // namespace squall::raft::net
