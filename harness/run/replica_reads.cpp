#include "harness/run/replica_reads.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "history/assert.hpp"
#include "history/text_input.hpp"
#include "workloads/workload.hpp"

namespace squall::harness {

std::vector<workloads::Request> replica_requests(const Plan& plan,
                                                 const Offers& offers,
                                                 std::vector<workloads::Request> final_reads,
                                                 bool every_key) {
    const std::size_t keys_max = every_key ? 10'000 : 16;
    if (offers.digests) {
        return {{"digest", "", {}}};
    }
    const workloads::Workload* workload = workloads::find_workload(plan.workload);
    const bool single_keys =
        workload != nullptr &&
        (workload->model().ends_with("register") ||
         (workload->interface() == workloads::Interface::ranges &&
          std::ranges::count(final_reads, "range", &workloads::Request::function) == 0));
    const bool collections =
        every_key && std::ranges::all_of(final_reads, [](const auto& read) {
            return read.function == "read" && read.object != workloads::Object::value;
        });
    if (!offers.local_reads || !(single_keys || collections)) {
        return {};
    }
    // A replica that is behind lacks the writes to the newest keys.
    std::ranges::reverse(final_reads);
    final_reads.resize(std::min(final_reads.size(), keys_max));
    for (workloads::Request& read : final_reads) {
        read.function = "local-read";
    }
    return final_reads;
}

void ReplicaReads::start(const std::vector<NodeId>& nodes,
                         std::vector<workloads::Request> requests) {
    SQUALL_ASSERT(operations_.open() == 0);
    requests_ = std::move(requests);
    for (const NodeId node : nodes) {
        Reader& reader = nodes_.try_emplace(node, Reader{operations_.new_session()}).first->second;
        reader.values.clear();
        reader.failures = 0;
        read_next(node);
    }
}

void ReplicaReads::read_next(NodeId node) {
    if (const Reader& reader = nodes_.at(node); !responded(node) && !abandoned_) {
        operations_.invoke(
            {true, node}, reader.session, node, requests_[reader.values.size()], true);
    }
}

void ReplicaReads::complete(OpId op, const Answer& answer) {
    if (const std::optional<Completed> ended = operations_.complete(op, answer)) {
        Reader& reader = nodes_.at(ended->owner.index);
        operations_.advance(reader.session, *ended);
        if (ended->event.type == history::EventType::ok) {
            reader.values.push_back(ended->event.value);
            read_next(ended->owner.index);
        } else if (++reader.failures <= requests_.size() / requests_per_retry) {
            read_next(ended->owner.index);
        }
    }
}

bool ReplicaReads::finish() {
    for (const Completed& expired : operations_.expire()) {
        operations_.advance(nodes_.at(expired.owner.index).session, expired);
    }
    return operations_.open() == 0;
}

std::string ReplicaReads::difference(NodeId node, NodeId other) const {
    SQUALL_ASSERT(responded(node) && responded(other));
    const std::vector<history::Value>& values = nodes_.at(node).values;
    const auto [own, others] = std::ranges::mismatch(values, nodes_.at(other).values);
    if (own == values.end()) {
        return {};
    }
    const std::string& key = requests_[static_cast<std::size_t>(own - values.begin())].key;
    return fmt::format("n{} returned {} for {}, and n{} returned {}",
                       node,
                       history::printable(history::to_text(*own)),
                       key.empty() ? "its digest" : "a local read of " + key,
                       other,
                       history::printable(history::to_text(*others)));
}

}  // namespace squall::harness
