#include "checker/variants.hpp"

#include <algorithm>

namespace squall::checker {

namespace {

constexpr std::uint64_t leaders_per_term = 1'000'000;

/// In the order of `variant_names`.
constexpr std::array variant_flags{&Variants::removed_leader_commits,
                                   &Variants::pre_vote_exceptions,
                                   &Variants::several_leaders_per_term,
                                   &Variants::reads_through_log,
                                   &Variants::no_log,
                                   &Variants::entries_by_index};
static_assert(variant_flags.size() == variant_names.size());

}  // namespace

void Variants::add(std::span<const std::string> names) {
    for (std::size_t i = 0; i < variant_names.size(); ++i) {
        if (std::ranges::count(names, variant_names.at(i)) > 0) {
            this->*variant_flags.at(i) = true;
        }
    }
}

std::uint64_t Variants::term_after(std::uint64_t term, history::NodeId node) const {
    return several_leaders_per_term ? (plain_term(term) + 1) * leaders_per_term + node : term + 1;
}

std::uint64_t Variants::plain_term(std::uint64_t term) const {
    return several_leaders_per_term ? term / leaders_per_term : term;
}

}  // namespace squall::checker
