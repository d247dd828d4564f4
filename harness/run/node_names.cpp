#include "harness/run/node_names.hpp"

#include <cctype>

#include "harness/run/plan/plan.hpp"
#include "history/number_text.hpp"

namespace squall::harness {

using history::NodeId;

NodeNames::NodeNames(const Plan& plan) : NodeNames(plan.nodes, plan.nodes_from_zero) {}

std::string NodeNames::name(NodeId node) const {
    return "n" + std::to_string(number(node));
}

NodeId NodeNames::node(std::string_view name) const {
    const std::string_view digits = name.substr(name.empty() ? 0 : 1);
    const auto number = history::parse_number<std::uint32_t>(digits);
    if (!name.starts_with('n') || !number || (digits.size() > 1 && digits.front() == '0') ||
        (from_zero_ ? *number >= nodes_ : *number < 1 || *number > nodes_)) {
        return 0;
    }
    return numbered(*number);
}

std::string NodeNames::in(std::string sentence) const {
    if (!from_zero_) {
        return sentence;
    }
    const std::string nobody = "n" + std::to_string(nodes_);
    const auto of_a_word = [&](std::size_t at) {
        return at < sentence.size() &&
               (std::isalnum(static_cast<unsigned char>(sentence[at])) != 0 ||
                sentence[at] == '_' || sentence[at] == '"');
    };
    for (std::size_t at = 0; (at = sentence.find(nobody, at)) != std::string::npos; ++at) {
        if ((at == 0 || !of_a_word(at - 1)) && !of_a_word(at + nobody.size())) {
            sentence.replace(at, nobody.size(), "n0");
        }
    }
    return sentence;
}

}  // namespace squall::harness
