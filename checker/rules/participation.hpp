// The rules that keep a cluster available.
#pragma once

#include "checker/rules/cluster.hpp"

namespace squall::checker::rules {

/// The node begins `term` as a candidate.
void check_pre_vote(Cluster& cluster, Node& node, Term term, const Claim& claim);

/// The node still leads `term`. `request` is null with steps.
void check_quorum(Cluster& cluster, Node& node, Term term, const Message* request);

void check_participation(Cluster& cluster, Node& node, const Step& step);

}  // namespace squall::checker::rules
