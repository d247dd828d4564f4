#include "harness/systems/services/launch.hpp"

#include "harness/systems/services/template.hpp"

namespace squall::harness::services {

Names names_of(const Description& service, history::NodeId node, const NodePlace& place) {
    Names names{{"node", place.name},
                {"i", std::to_string(node)},
                {"host", place.host},
                {"peer_port", std::to_string(place.peer_port)},
                {"client_port", std::to_string(place.client_port)},
                {"data", place.data_directory},
                {"trace", place.trace_directory},
                {"config", place.config_directory},
                {"folder", service.folder}};
    for (std::size_t i = 0; i < service.ports.size(); ++i) {
        names.emplace(service.ports[i] + "_port", std::to_string(place.client_port + i + 1));
    }
    return names;
}

Names all_names_of(const Description& service,
                   history::NodeId node,
                   const std::map<history::NodeId, NodePlace>& places,
                   const std::set<history::NodeId>* members) {
    Names names = names_of(service, node, places.at(node));
    if (service.lists.contains("config")) {
        names.erase("config");  // The list is older than the placeholder.
    }
    names.emplace("nodes", std::to_string(places.size()));
    for (const auto& [name, value] : names_of(service, 1, places.begin()->second)) {
        if (name == "host" || name == "config" || name.ends_with("_port")) {
            names.emplace("first_" + name, value);
        }
    }
    for (const auto& [name, list] : service.lists) {
        std::string joined;
        for (const auto& [other, place] : places) {
            const bool member = !list.members || members == nullptr || members->contains(other);
            if (member && (other != node || !list.others)) {
                joined += joined.empty() ? "" : list.join;
                joined += fill(list.each, names_of(service, other, place));
            }
        }
        names.emplace(name, std::move(joined));
    }
    return names;
}

std::vector<std::string> words_of(const std::vector<std::string>& words, const Names& names) {
    std::vector<std::string> all;
    all.reserve(words.size());
    for (const std::string& word : words) {
        all.push_back(fill(word, names));
    }
    return all;
}

Launch launch_of(const Description& service,
                 history::NodeId node,
                 const std::map<history::NodeId, NodePlace>& places) {
    const Names names = all_names_of(service, node, places);
    Launch launch{.command = words_of(service.command, names), .join = {}, .environment = {}};
    if (node != places.begin()->first) {
        launch.join = words_of(service.join, names);
    }
    for (const auto& [variable, value] : service.environment) {
        launch.environment.emplace(variable, fill(value, names));
    }
    return launch;
}

std::string names_for_one(const Description& service,
                          const std::string& text,
                          history::NodeId node,
                          const NodePlace& place) {
    return fill(text, names_of(service, node, place));
}

std::vector<std::string> client_command(const Description& service) {
    return words_of(service.client_command, {{"folder", service.folder}});
}

std::vector<std::string> version_command(const Description& service) {
    return words_of(service.version, {{"folder", service.folder}});
}

}  // namespace squall::harness::services
