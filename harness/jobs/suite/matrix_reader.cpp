#include "harness/jobs/suite/matrix_reader.hpp"

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <sstream>

#include <fmt/format.h>

#include "harness/jobs/request/plan_check.hpp"
#include "harness/run/plan/limits.hpp"
#include "harness/support/shell_word.hpp"
#include "harness/support/tier.hpp"
#include "history/text_input.hpp"

namespace squall::harness::suite {
namespace {

using history::printable;

/// A list of one, as by default.
template <typename Value>
void otherwise(std::vector<Value>& list, Value value) {
    if (list.empty()) {
        list.push_back(std::move(value));
    }
}

template <typename Map>
std::vector<std::string> keys_of(const Map& map) {
    std::vector<std::string> keys;
    for (const auto& [key, value] : map) {
        keys.push_back(key);
    }
    return keys;
}

/// Returns the values of a key as the texts that its flag would have.
std::vector<std::string> read_key(TomlFields& fields,
                                  const std::string& key,
                                  const request::Option& option,
                                  const Context& context) {
    using request::Type;
    const auto [least, most] = option.range;
    const Type type = option.type;
    std::vector<std::string> texts;
    if (type == Type::toggle) {
        bool on = false;
        fields.read(key, on);
        texts.resize(on ? 1 : 0);
    } else if (type == Type::list || type == Type::command) {
        std::vector<Placed> words;
        fields.read_list(key, words, limits::list_max);
        std::ranges::transform(words, std::back_inserter(texts), &Placed::text);
        if (type == Type::command && !texts.empty()) {
            if (option.name == "model-program") {
                request::at_place(fields.place(key), [&] {
                    texts = context.machine.load_model(texts, context.folder);
                });
            }
            const std::string beside = context.find_program(texts.front());
            texts.front() = beside.empty() ? texts.front() : beside;
            texts = {as_shell_words(texts)};
        }
    } else if (type == Type::whole || type == Type::clients) {
        std::uint64_t count = 0;
        fields.read_whole(
            key, count, static_cast<std::uint64_t>(least), static_cast<std::uint64_t>(most));
        texts = {fmt::format("{}{}", count, type == Type::clients ? "n" : "")};
    } else if (type == Type::number ||
               (type > Type::number && fields.find(key)->kind != TomlNode::Kind::text)) {
        double number = 0;
        fields.read_number(key, number, least, most);
        texts = {fmt::format("{}", number)};
    } else {
        fields.read(key, texts.emplace_back());
        if (option.form == "FILE" && !texts.back().empty()) {
            texts.back() = std::filesystem::path(context.folder) / texts.back();
        }
    }
    return texts;
}

}  // namespace

request::Request read_options(TomlFields& fields, std::string_view table, const Context& context) {
    request::Request asked;
    for (const request::Option& option : request::options()) {
        const std::string key(option.key.substr(option.key.find('.') + 1));
        const bool axis = key == "nodes" || key == "workloads" || key == "faults";
        if (option.key.starts_with(table) && !axis && fields.has(key)) {
            for (const std::string& text : read_key(fields, key, option, context)) {
                asked.add(option.name, text, request::Rank::file, fields.place(key));
            }
        }
    }
    return asked;
}

MatrixReader::MatrixReader(TomlFields& root,
                           const std::vector<Program>& programs,
                           const Context& context)
    : root_(root), programs_(programs), context_(context) {}

std::vector<Matrix> MatrixReader::read() {
    require_faults("--faults", context_.flags.text("faults"));
    read_profiles();
    read_configurations();
    std::vector<Matrix> matrices;
    for (TomlFields& fields : root_.tables("matrix", limits::tables_max)) {
        matrices.push_back(read_matrix(fields));
        fields.finish();
    }
    if (matrices.empty()) {
        root_.fail("matrix", "is missing; add a [[matrix]] that says what to run");
    }
    return matrices;
}

void MatrixReader::require_faults(const std::string& place, const std::string& text) const {
    std::vector<std::string> known{"all"};
    for (const nemesis::FaultClass* fault : nemesis::fault_classes()) {
        known.emplace_back(fault->name());
    }
    for (const Program& program : programs_) {
        for (const nemesis::UserFaultSpec& fault : program.plan.user_faults) {
            known.push_back(fault.name);
            known.push_back(fault.name.substr(nemesis::user_prefix.size()));
        }
    }
    request::at_place(place, [&] {
        for (const std::string& name : request::fault_words(text)) {
            if (std::ranges::count(known, name) == 0) {
                known.emplace_back("none");
                std::ranges::copy(keys_of(profiles_), std::back_inserter(known));
                request::refuse("there is no fault or profile \"{}\"{}",
                                printable(name),
                                suggestion(name, known));
            }
        }
    });
}

void MatrixReader::read_profiles() {
    for (auto& [name, fields] : root_.named_tables("profile", limits::tables_max)) {
        Profile profile{name, read_options(fields, "profile", context_)};
        std::vector<Placed> faults;
        fields.read_texts("faults", faults, limits::list_max);
        if (faults.empty()) {
            fields.fail("faults", "is missing; name classes (see squall list), or all");
        }
        std::string text;
        for (const Placed& fault : faults) {
            text += (text.empty() ? "" : "+") + fault.text;
            require_faults(fields.place(fault), text);
        }
        profile.request.add("faults", text, request::Rank::file);
        fields.finish();
        if (name.find('/') != std::string::npos || name.empty()) {
            fields.fail("", "must have a name without a slash");
        }
        profiles_.emplace(name, std::move(profile));
    }
}

Matrix MatrixReader::read_matrix(TomlFields& fields) {
    Matrix matrix;
    std::vector<Placed> names;
    fields.read_texts("tiers", names, 2);
    for (const Placed& name : names) {
        if (name.text != "sim" && name.text != "process") {
            fields.fail(name,
                        fmt::format("there is no tier \"{}\"{}",
                                    printable(name.text),
                                    suggestion(name.text, {"sim", "process"})));
        }
        matrix.tiers.push_back(name.text == "sim" ? Tier::simulation : Tier::processes);
    }
    otherwise(matrix.tiers, Tier::simulation);
    fields.read_number("weight", matrix.weight, 0.001, 1000);
    fields.read_whole("seeds", matrix.seeds, std::uint64_t{1}, std::uint64_t{1'000'000'000});
    bool swarm = false;
    fields.read("swarm", swarm);
    fields.read("search", matrix.search);
    matrix.request = read_options(fields, "matrix", context_);
    fields.read_whole_list(
        "nodes", matrix.nodes, std::uint32_t{1}, harness::limits::nodes_max, limits::list_max);
    if (swarm || matrix.search) {
        read_swarm(fields, matrix);
    } else {
        read_systems(fields, matrix);
        read_dimensions(fields, matrix);
    }
    return matrix;
}

void MatrixReader::read_swarm(TomlFields& fields, Matrix& matrix) {
    std::string bug;
    fields.read("bug", bug);
    matrix.request.add("swarm", "", request::Rank::file, matrix.search ? "a search" : "a swarm");
    if (!bug.empty()) {
        matrix.request.add("bug", bug, request::Rank::file, fields.place("bug"));
    }
    read_systems(fields, matrix);
    if (!matrix.search && matrix.tiers != std::vector{Tier::simulation}) {
        fields.fail("tiers", "a swarm is always simulated; name only the tier sim");
    }
    // The simulator's search chooses these itself.
    if (matrix.tiers == std::vector{Tier::processes}) {
        if (fields.has("configurations")) {
            fields.fail("configurations", "a search chooses its own; remove this key");
        }
        read_dimensions(fields, matrix);
    }
    otherwise(matrix.workloads, std::string());
    otherwise(matrix.profiles, Profile{.name = "all"});
}

void MatrixReader::read_systems(TomlFields& fields, Matrix& matrix) const {
    std::vector<std::string> known;
    std::ranges::transform(programs_, std::back_inserter(known), &Program::name);
    std::vector<Placed> names;
    fields.read_texts("systems", names, limits::list_max);
    for (const Placed& name : names) {
        const auto program = std::ranges::find(programs_, name.text, &Program::name);
        if (program == programs_.end()) {
            fields.fail(name,
                        fmt::format("there is no system or program \"{}\"{}",
                                    printable(name.text),
                                    suggestion(name.text, known)));
        }
        if (matrix.request.has("swarm") && std::ranges::count(matrix.tiers, Tier::simulation) > 0 &&
            !program->emulated &&
            !systems::find_system(program->plan.system)->abilities().has(Ability::simulation)) {
            fields.fail(
                name,
                std::string("a swarm is for raft-node, or for a program that is a host or has "
                            "emulate = true") +
                    (matrix.search ? R"(; to search on real processes, set tiers = ["process"])"
                                   : ""));
        }
        if (program->emulated && matrix.request.has("swarm") && !matrix.search) {
            fields.fail(name, "an emulated program has no swarm; set search = true instead");
        }
        matrix.systems.push_back(name.text);
    }
    otherwise(matrix.systems, std::string("raft-node"));
}

void MatrixReader::read_dimensions(TomlFields& fields, Matrix& matrix) {
    std::vector<std::string> offered;
    for (const std::string& name : matrix.systems) {
        // The kind of a missing program is unknown, so every program may be of any kind.
        const systems::System* built_in = systems::find_system(name);
        for (const systems::System* each : systems::systems()) {
            if (built_in == nullptr || each == built_in) {
                offered.insert(offered.end(), each->workloads().begin(), each->workloads().end());
            }
        }
    }
    std::vector<Placed> names;
    fields.read_texts("workloads", names, limits::list_max);
    for (const Placed& name : names) {
        if (std::ranges::count(offered, request::workload_named(name.text)) == 0) {
            fields.fail(name,
                        fmt::format("none of the systems has a workload \"{}\"{}",
                                    printable(name.text),
                                    suggestion(name.text, offered)));
        }
        matrix.workloads.push_back(name.text);
    }
    otherwise(matrix.workloads, std::string());
    names.clear();
    fields.read_texts("profiles", names, limits::list_max);
    for (const Placed& name : names) {
        if (const auto found = profiles_.find(name.text); found != profiles_.end()) {
            matrix.profiles.push_back(found->second);
        } else {
            require_faults(fields.place(name), name.text);
            matrix.profiles.push_back(
                {name.text, request::Request().add("faults", name.text, request::Rank::file)});
        }
    }
    otherwise(matrix.profiles, Profile{.name = "all"});
    names.clear();
    fields.read_texts("configurations", names, limits::list_max);
    for (const Placed& name : names) {
        const auto found = configurations_.find(name.text);
        if (found == configurations_.end()) {
            fields.fail(name,
                        fmt::format("there is no [configuration.{}]{}",
                                    printable(name.text),
                                    suggestion(name.text, keys_of(configurations_))));
        }
        matrix.configurations.push_back(found->second);
    }
    otherwise(matrix.configurations, configurations_.at("default"));
    if (!matrix.search) {
        otherwise(matrix.nodes, std::uint32_t{5});
    }
}

}  // namespace squall::harness::suite
