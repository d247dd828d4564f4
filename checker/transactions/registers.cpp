#include <utility>
#include <vector>

#include "checker/transactions/dependencies.hpp"
#include "checker/transactions/followers.hpp"
#include "checker/transactions/grouping.hpp"
#include "checker/transactions/version_order.hpp"

namespace squall::checker::transactions {

namespace {

using history::ElementId;
using history::Outcome;
using history::TransactionHistory;
using history::TransactionStep;

/// Who read one version of a key that others had written.
struct VersionRead {
    KeyId key = 0;
    ElementId version = nothing;  ///< `nothing`: nil.
    TransactionId reader = 0;
    bool first = true;  ///< It is the reader's first step on the key.
};

std::vector<VersionRead> reads_of_others(const TransactionHistory& history, const Facts& facts) {
    std::vector<VersionRead> reads;
    for (TransactionId id = 0; id < history.size(); ++id) {
        for (std::uint32_t at = history.first_steps[id]; at < history.first_steps[id + 1]; ++at) {
            const TransactionStep& step = history.steps[at];
            if (history.outcomes[id] == Outcome::ok && facts.reads_others(history, id, at)) {
                reads.push_back({step.key, step.what, id, facts.previous[at] == nothing});
            }
        }
    }
    return reads;
}

}  // namespace

void add_dependencies_of_registers(const TransactionHistory& history,
                                   const Facts& facts,
                                   bool positions,
                                   GraphBuilder& graph) {
    std::vector<VersionRead> reads = reads_of_others(history, facts);
    const FirstPlaces first_reads =
        sort_into_groups(reads, version_numbers(history), [&](const VersionRead& read) {
            return version_number(history, read.key, read.version);
        });
    for (const VersionRead& read : reads) {
        const TransactionId writer =
            read.version == nothing ? nothing : history.elements[read.version].writer;
        if (writer != nothing && writer != read.reader && facts.took_effect[writer] != 0) {
            graph.add(writer, read.reader, read.key, {.kind = EdgeKind::wr});
        }
    }
    const VersionOrders orders = version_orders(history, Touches(history, facts), positions);
    for (std::size_t version = 0; version < version_numbers(history); ++version) {
        std::vector<Follower> following;
        for (std::uint32_t at = orders.first[version]; at < orders.first[version + 1]; ++at) {
            const VersionOrder& order = orders.orders[at];
            following.push_back({history.elements[order.after].writer, order.label});
        }
        if (following.empty()) {
            continue;
        }
        const VersionOrder& any = orders.orders[orders.first[version]];
        const Followers followers(any.key, std::move(following), graph);
        if (any.before != nothing) {
            followers.add_edges(history.elements[any.before].writer, EdgeKind::ww, graph);
        }
        for (std::uint32_t at = first_reads[version]; at < first_reads[version + 1]; ++at) {
            // A later read repeats the first one, or it is an `internal` anomaly, which all models
            // exclude that forbid a cycle with an edge rw.
            if (reads[at].first) {
                followers.add_edges(reads[at].reader, EdgeKind::rw, graph);
            }
        }
    }
}

}  // namespace squall::checker::transactions
