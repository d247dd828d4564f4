#include "harness/systems/services/launch.hpp"

#include <algorithm>
#include <filesystem>

#include "harness/run/plan/limits.hpp"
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

std::vector<std::string> shell_tokens(std::string_view text) {
    constexpr std::string_view separators = " \t\r\n\"'`;|&()<>=,:";
    std::vector<std::string> tokens;
    for (std::size_t end = 0, begin = text.find_first_not_of(separators); begin != text.npos;
         begin = text.find_first_not_of(separators, end)) {
        const bool redirected = text.substr(end, begin - end).find('>') != text.npos;
        end = std::min(text.find_first_of(separators, begin), text.size());
        if (!redirected) {
            tokens.emplace_back(text.substr(begin, end - begin));
        }
    }
    return tokens;
}

std::vector<std::string> node_words(const Plan& plan) {
    std::vector<std::string> texts = plan.program;
    std::ranges::copy(plan.upgrade_from, std::back_inserter(texts));
    const auto service = definition_of(plan);
    if (!service) {
        return texts;
    }
    if (plan.program.size() == 1) {
        texts.insert(texts.end(), service->command.begin() + 1, service->command.end());
    }
    std::ranges::copy(service->join, std::back_inserter(texts));
    if (service->members) {
        std::ranges::copy(service->members->start, std::back_inserter(texts));
    }
    // Other values and lines are too likely to be the name of a program by chance.
    for (const auto& values : {service->environment, service->files}) {
        for (const auto& [name, value] : values) {
            std::ranges::copy_if(shell_tokens(value),
                                 std::back_inserter(texts),
                                 [](const auto& token) { return token.starts_with("{folder}"); });
        }
    }
    std::vector<std::string> words;
    for (NodeId node = 1; node <= limits::nodes_max; ++node) {
        const std::string number = std::to_string(node);
        for (const std::string& text : texts) {
            std::string word =
                fill(text, {{"folder", service->folder}, {"i", number}, {"node", "n" + number}});
            if (node == 1 || std::ranges::count(words, word) == 0) {
                words.push_back(std::move(word));
            }
        }
    }
    return words;
}

Inventory inventory_of(const Plan& plan) {
    const auto service = definition_of(plan);
    if (!service) {
        return {};
    }
    const Names names{{"folder", service->folder}};
    Inventory found{
        service->folder, {client_command(*service), words_of(service->model, names)}, {}};
    // Unlike those of hooks, the model's paths are never relative to the working directory.
    for (std::string& word : found.helpers.back()) {
        word = std::filesystem::path(found.folder) / word;
    }
    for (const Hook* hook : service->hooks()) {
        found.helpers.push_back(words_of(hook->command, names));
    }
    if (const auto& tls = service->tls) {
        for (const std::string& name : {tls->ca, tls->certificate, tls->key}) {
            found.tls_files.push_back(
                (std::filesystem::path(found.folder) / fill(name, names)).lexically_normal());
        }
    }
    return found;
}

}  // namespace squall::harness::services
