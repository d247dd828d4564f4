// What clients send to a described service, and what its answers amount to. Only what a description
// calls definite is: everything else may have taken effect, or may yet.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/attempts.hpp"
#include "harness/run/run.hpp"
#include "harness/systems/services/description.hpp"
#include "harness/systems/services/template.hpp"
#include "workloads/workload.hpp"

namespace squall::harness::services {

struct HttpRequest {
    std::string method;
    std::string path;
    std::string body;
    std::vector<std::string> words = {};  ///< Over RESP, instead of all that.
    /// Of an answer that does not end by itself: whether this beginning of it will do.
    std::function<bool(const std::string&)> enough = {};
    Hook hook = {};
    /// The response is only compared with others, so the end of a long one may be hashed.
    bool hashable = false;
};

struct HttpAnswer {
    unsigned status = 0;
    std::string body;
};

/// How the request returns a value; null: it does not.
[[nodiscard]] const Read* read_for(const Description& service, const workloads::Request& request);

/// How the request changes something without a condition; null: it does not.
[[nodiscard]] const Write* write_for(const Description& service, const workloads::Request& request);

/// Nothing: the description does not say how the service is asked for this.
[[nodiscard]] std::optional<HttpRequest> request_for(const Description& service,
                                                     const workloads::Request& request);

[[nodiscard]] NodeReply reply_in(const Description& service,
                                 const workloads::Request& request,
                                 const HttpAnswer& answer);

[[nodiscard]] HttpRequest filled(const RequestText& text, const Names& names);

/// What the answer says of the node that gave it, but for its id.
[[nodiscard]] Observed observed_in(const StatusQuestion& question, const HttpAnswer& answer);

/// Returns the node's own id in the service; empty if the response has none.
[[nodiscard]] std::string self_in(const StatusQuestion& question, const HttpAnswer& answer);

}  // namespace squall::harness::services
