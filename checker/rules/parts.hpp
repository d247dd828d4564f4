// The state of RuleChecker, which rules.cpp and steps.cpp implement.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "checker/rules/cluster.hpp"
#include "checker/rules/leases.hpp"
#include "checker/rules/promises.hpp"
#include "checker/rules/replication.hpp"
#include "checker/rules/rules.hpp"
#include "checker/rules/voting.hpp"

namespace squall::checker::rules {

struct RuleChecker::Parts {
    explicit Parts(Setup setup)
        : cluster(std::move(setup)), voting(cluster), replication(cluster) {}

    void sent(Node& node, const Message& message);
    void delivered(Node& node, const Message& message);
    void infer_from_sent(Node& node, const Message& message);
    void response_in_step(Node& node, const Step& step, const Message& response);
    void begin_step(Node& node, const Step& step);
    void configured(const TraceConfiguration& members);

    Cluster cluster;
    Voting voting;
    Replication replication;
    std::map<NodeId, OwedLog> logs;
    Leases leases{cluster.setup.lease};
    std::string suspended;
};

}  // namespace squall::checker::rules
