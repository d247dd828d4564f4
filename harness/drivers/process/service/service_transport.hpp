// How operations reach the nodes of a described service: over HTTP (HttpTransport) or through a
// client program of the user's (ProgramTransport). One request of a client at a time.
#pragma once

#include <functional>
#include <variant>

#include "harness/run/attempts.hpp"
#include "harness/run/run.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::process {

/// Reads of this key show whether a node is up. It is never written.
inline constexpr const char* probed_key = "squall-probe";

class ServiceTransport {
  public:
    /// Nothing was sent.
    struct Refused {
        std::string why = {};
    };

    /// The request, or a part of it, was sent, and no answer came.
    struct Lost {
        std::string why = {};
    };

    using Outcome = std::variant<NodeReply, Refused, Lost>;
    using Done = std::function<void(const Outcome&)>;

    ServiceTransport() = default;
    ServiceTransport(const ServiceTransport&) = delete;
    ServiceTransport& operator=(const ServiceTransport&) = delete;
    virtual ~ServiceTransport() = default;

    /// `done` is called later, once, unless the request is dropped before.
    virtual void ask(ClientId client,
                     NodeId node,
                     const workloads::Request& request,
                     Done done) = 0;

    /// The client waits no longer. An answer that still comes is nobody's.
    virtual void drop(ClientId client, NodeId node) = 0;

    /// Returns the service's key for a key of the history.
    [[nodiscard]] virtual std::string stored_key(const std::string& key) const { return key; }
};

}  // namespace squall::harness::process
