#include "raft/api/named_election.hpp"

#include <map>
#include <mutex>
#include <stdexcept>
#include <utility>

#include <fmt/format.h>

#include "raft/api/node_name.hpp"

namespace squall::raft::api {

/// Every name that was ever added. A removed one stays, because its terms and the promises to it
/// must not pass to another name.
class NamedElection::Names {
  public:
    NodeId add(const std::string& name) {
        if (name.empty()) {
            throw std::invalid_argument("an id of the election is empty: give every node its own");
        }
        const std::scoped_lock lock(mutex_);
        const auto known = names_.try_emplace(node_id_of(name), name).first;
        if (known->second != name) {
            throw std::invalid_argument(fmt::format(
                "the ids '{}' and '{}' have the same hash: change one", name, known->second));
        }
        return known->first;
    }

    /// no_node: the name is unknown.
    [[nodiscard]] NodeId id_of(std::string_view name) const {
        const std::scoped_lock lock(mutex_);
        const auto known = names_.find(node_id_of(name));
        return known != names_.end() && known->second == name ? known->first : no_node;
    }

    [[nodiscard]] std::string name_of(NodeId id) const {
        const std::scoped_lock lock(mutex_);
        return id == no_node ? std::string() : names_.at(id);
    }

    [[nodiscard]] NamedElectionStatus named(const ElectionStatus& status) const {
        return {name_of(status.leader), status.term, status.ended, status.failure};
    }

  private:
    mutable std::mutex mutex_;
    std::map<NodeId, std::string> names_;
};

NamedElection::NamedElection(NamedElectionParts parts)
    : names_(std::make_shared<Names>()),
      election_(
          numbered(std::move(parts)), joining_mark, std::bind_front(&Names::name_of, names_)) {
    election_.start();
}

ElectionParts NamedElection::numbered(NamedElectionParts parts) const {
    ElectionParts result{.id = names_->add(parts.id),
                         .min_node = parts.min_node,
                         .max_node = parts.max_node,
                         .election_timeout = parts.election_timeout,
                         .heartbeat_interval = parts.heartbeat_interval,
                         .send = {},
                         .log = parts.log,
                         .logger = std::move(parts.logger),
                         .message_timeout = parts.message_timeout};
    for (const std::string& node : parts.nodes) {
        result.nodes.push_back(names_->add(node));
    }
    if (parts.send) {
        result.send = [names = names_, send = std::move(parts.send)](
                          NodeId to, std::string_view bytes) { send(names->name_of(to), bytes); };
    }
    if (parts.on_change) {
        result.on_change = [names = names_, on_change = std::move(parts.on_change)](
                               const ElectionStatus& status) { on_change(names->named(status)); };
    }
    return result;
}

void NamedElection::arrived(std::string_view from, std::string_view bytes) {
    election_.arrived(names_->id_of(from), bytes);
}

void NamedElection::add_node(const std::string& node) {
    election_.add_node(names_->add(node));
}

void NamedElection::remove_node(std::string_view node) {
    election_.remove_node(names_->id_of(node));
}

NamedElectionStatus NamedElection::status() const {
    return names_->named(election_.status());
}

}  // namespace squall::raft::api
