#include "harness/jobs/compare/decider.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "harness/jobs/compare/capabilities.hpp"
#include "harness/verdict/report/words.hpp"

namespace squall::harness::compare {
namespace {

/// With fewer nothing is said about a tier.
constexpr std::uint64_t simulated_min = 100;
/// Evidence, not enough for a conviction, with which "no difference" would be too much said.
constexpr double doubtful = 20;
/// Failures of one check of service that are looked into, in each tier.
constexpr std::ptrdiff_t service_looks = 3;

void count(bool patch, bool base, Discordant& pairs) {
    pairs.against += patch && !base ? 1U : 0U;
    pairs.opposite += base && !patch ? 1U : 0U;
}

Tally& operator+=(Tally& sum, const Tally& more) {
    sum.pairs += more.pairs;
    sum.undecided += more.undecided;
    sum.identical += more.identical;
    sum.safety.against += more.safety.against;
    sum.safety.opposite += more.safety.opposite;
    sum.service.against += more.service.against;
    sum.service.opposite += more.service.opposite;
    sum.both += more.both;
    sum.patch_only += more.patch_only;
    sum.reached += more.reached;
    sum.sampled += more.sampled;
    sum.reached_alone += more.reached_alone;
    return sum;
}

Discordant turned(const Discordant& pairs) {
    return {pairs.opposite, pairs.against};
}

bool of_service(const Confirmation& each) {
    return kind_of(each.check) == FindingKind::service;
}

bool proved(const Confirmation& each) {
    return of_service(each)
               ? convicts(each.around, each.alpha_around)
               : each.patch_again >= each.again_min && each.base_failed == 0 && each.base_runs > 0;
}

/// A patch may fix stale reads by making followers refuse. Such a loss is therefore judged last.
bool of_followers(const std::string& check) {
    const Capability* capability = find_capability(check);
    return capability != nullptr && capability->fault.empty();
}

std::string loss_words(const Confirmation& each, const Capability& capability) {
    return fmt::format(
        "{}: on a healthy cluster, {} worked only on the base in {} of {} pairs, and only with the "
        "patch in {}",
        each.check,
        capability.words,
        each.around.against,
        each.around_runs,
        each.around.opposite);
}

std::string proof_words(const Confirmation& each) {
    if (const Capability* capability = find_capability(each.check)) {
        return fmt::format("{}; if that is intended, add --allow-loss {}",
                           loss_words(each, *capability),
                           each.check);
    }
    if (of_service(each)) {
        return fmt::format(
            "{}: the patch failed a plan {}; among similar plans, only the patch fails {} of {}, "
            "and only the base fails {}",
            each.check,
            each.tier == Tier::simulation ? "in the simulator" : "on real processes",
            each.around.against,
            each.around_runs,
            each.around.opposite);
    }
    return each.tier == Tier::simulation
               ? fmt::format(
                     "{}: the patch fails this check in the simulator, and again at every replay "
                     "of the plan; the base fails it in none of {} runs of this and similar plans, "
                     "while the patch fails {} of {} similar ones",
                     each.check,
                     each.base_runs,
                     each.around_failed,
                     each.around_runs)
               : fmt::format(
                     "{}: the patch fails this check on real processes, and again in {} of {} more "
                     "runs; the base fails it in none of {}",
                     each.check,
                     each.patch_again,
                     each.patch_runs,
                     each.base_runs);
}

std::string sentence(const char* kind, const Discordant& pairs, const char* who) {
    return fmt::format("{}: in {} pairs only the {} failed, in {} only the other side",
                       kind,
                       pairs.against,
                       who,
                       pairs.opposite);
}

}  // namespace

const char* to_string(Verdict verdict) {
    switch (verdict) {
        case Verdict::no_difference:
            return "no difference found within budget";
        case Verdict::fixes_failures:
            return "patch fixes failures";
        case Verdict::introduces_failures:
            return "patch introduces failures";
        case Verdict::could_not_tell:
            return "could not tell";
        case Verdict::not_built:
            return "void: does not build";
    }
    return "could not tell";
}

int exit_code(Verdict verdict) {
    switch (verdict) {
        case Verdict::no_difference:
        case Verdict::fixes_failures:
            return 0;
        case Verdict::introduces_failures:
            return 1;
        case Verdict::could_not_tell:
            return 2;
        case Verdict::not_built:
            return 3;
    }
    return 2;
}

void add_around(Confirmation& confirmation, bool patch_failed, bool base_failed) {
    ++confirmation.base_runs;
    confirmation.base_failed += base_failed ? 1U : 0U;
    ++confirmation.around_runs;
    confirmation.around_failed += patch_failed ? 1U : 0U;
    count(patch_failed, base_failed, confirmation.around);
}

bool worth_going_on(const Confirmation& so_far, std::uint64_t least, std::uint64_t most) {
    constexpr double suspicious = 2;
    return so_far.around_runs < least ||
           (so_far.around_runs < most && !convicts(so_far.around, so_far.alpha_around) &&
            log_evidence(so_far.around) > std::log(suspicious));
}

bool loss_is_open(const Confirmation& so_far) {
    return so_far.around_runs - so_far.around.against <= 1 + so_far.around.against / 3 &&
           !proved(so_far);
}

bool Decider::watches_loss(const std::string& capability) const {
    const bool may_be_fix = of_followers(capability) && log_evidence(turned(total().safety)) > 1;
    return !may_be_fix && !convicted_by(capability) &&
           std::ranges::count(options_.allowed_losses, capability) == 0;
}

double Decider::alpha_of_next_around() const {
    return alpha_of_test() / std::exp2(1 + std::ranges::count_if(confirmations_, of_service));
}

double Decider::alpha_of_next_setback() const {
    return alpha_of_test() / static_cast<double>((setback_tests_ + 1) * (setback_tests_ + 2));
}

void Decider::add(const SetbackTrial& trial) {
    if (const auto tested = trial.tested()) {
        ++setback_tests_;
        const std::string name(setbacks.at(*tested).name);
        if (const auto proof = trial.proof()) {
            setbacks_.emplace(name, *proof);
        } else if (const auto doubt = trial.doubt(doubtful)) {
            doubted_setbacks_.emplace(name, *doubt);
        }
    }
}

void Decider::add(const PairOutcome& pair) {
    Tally& tally = tallies_[{pair.tier, pair.profile}];
    if (pair.base_run == BaseRun::none) {
        ++tally.patch_only;
        tally.reached_alone += pair.reached ? 1U : 0U;
        return;
    }
    for (const std::string& each : pair.base.deviations) {
        ++deviations_[each].base;
    }
    for (const std::string& each : pair.patch.deviations) {
        ++deviations_[each].patch;
    }
    groups_.add(pair);
    // What a run of the base shows, it shows whatever became of the other run.
    for (const FindingKind kind : {FindingKind::safety, FindingKind::service}) {
        const std::vector<std::string>& base = pair.base.findings(kind);
        const std::vector<std::string>& patch = pair.patch.findings(kind);
        base_failed_.insert(base.begin(), base.end());
        if (!pair.by_groups && !pair.patch.quarantined()) {
            patch_failed_.insert(patch.begin(), patch.end());
        }
    }
    if (!pair.base.judged || !pair.patch.judged) {
        ++tally.undecided;
        if (pair.tier == Tier::processes && pair.base.judged) {
            ++patch_unfit_;
            const bool is_void = pair.patch.problem.starts_with("void");
            patch_void_ += is_void ? 1U : 0U;
            patch_alone_problem_ =
                is_void || patch_void_ == 0 ? pair.patch.problem : patch_alone_problem_;
        }
        base_unfit_ += pair.tier == Tier::processes && pair.patch.judged ? 1U : 0U;
        base_problem_ = base_problem_.empty() ? pair.base.problem : base_problem_;
        patch_problem_ = patch_problem_.empty() ? pair.patch.problem : patch_problem_;
        return;
    }
    ++tally.pairs;
    tally.reached += pair.reached ? 1U : 0U;
    tally.identical += pair.identical ? 1U : 0U;
    if (pair.base_run == BaseRun::planned) {
        tally.sampled += pair.reached ? 1U : 0U;
        count(!pair.patch.safety.empty(), !pair.base.safety.empty(), tally.safety);
        count(!pair.patch.service.empty(), !pair.base.service.empty(), tally.service);
    }
    const auto failed = [](const SideOutcome& side) {
        return !side.safety.empty() || !side.service.empty();
    };
    tally.both += failed(pair.base) && failed(pair.patch) ? 1U : 0U;
}

std::optional<std::string> Decider::suspicious(const PairOutcome& pair) const {
    if (pair.by_groups || pair.patch.quarantined()) {
        return std::nullopt;
    }
    for (const FindingKind kind : {FindingKind::safety, FindingKind::service}) {
        // Of service a first failure may have been chance.
        const std::ptrdiff_t enough = kind == FindingKind::safety ? 1 : service_looks;
        for (const std::string& check : pair.patch.findings(kind)) {
            const auto known = [&](const Confirmation& each) {
                return each.check == check && (each.tier == pair.tier || proved(each));
            };
            if (!base_has(check) && std::ranges::count_if(confirmations_, known) < enough) {
                return check;
            }
        }
    }
    return std::nullopt;
}

void Decider::add(const Confirmation& confirmation) {
    confirmations_.push_back(confirmation);
    if (confirmation.base_failed > 0) {
        base_failed_.insert(confirmation.check);
    }
}

std::vector<std::string> Decider::proofs() const {
    std::vector<std::string> found = groups_.proofs();
    for (const Confirmation& each : confirmations_) {
        // Chance may have made the base fail service, too: the test has reckoned with that.
        if (proved(each) && !of_followers(each.check) &&
            (of_service(each) || !base_has(each.check))) {
            found.push_back(proof_words(each));
        }
    }
    return found;
}

void Decider::add_costs(Decision& good, Decision& bad, std::vector<std::string>& open) const {
    const Tally all = total();
    const bool fix = convicts(turned(all.safety), alpha_of_test());
    for (const Confirmation& each : confirmations_) {
        if (of_followers(each.check) && proved(each)) {
            (fix ? good : bad).reasons.push_back(proof_words(each));
        }
    }
    for (const auto& [name, proof] : setbacks_) {
        if (fix || convicts(turned(all.service), alpha_of_test())) {
            good.reasons.push_back(proof);
        } else if (std::max(log_evidence(turned(all.safety)), log_evidence(turned(all.service))) >
                   1) {
            open.push_back(proof +
                           "; it may be the price of a fix, because the base fails more often");
        } else {
            bad.reasons.push_back(proof);
        }
    }
    for (const auto& [name, doubt] : doubted_setbacks_) {
        if (!setbacks_.contains(name)) {
            open.push_back(doubt);
        }
    }
}

/// Of a check that the patch alone failed, which is no proof yet.
std::string Decider::unsettled_words(const std::string& check) const {
    std::uint64_t failed = 0;
    std::uint64_t runs = 0;
    for (const Confirmation& each : confirmations_) {
        if (each.check == check && each.patch_again > 0 && each.base_runs == 0) {
            return check +
                   ": the patch failed this check, but it was inconclusive in every run of the "
                   "base";
        }
        if (each.check == check && !of_service(each) && each.patch_again > 0) {
            return check +
                   ": only the patch failed this check, but too rarely for a base with failures of "
                   "its own; raise --budget";
        }
        failed += each.check == check ? each.around_failed : 0;
        runs += each.check == check ? each.around_runs : 0;
    }
    if (kind_of(check) == FindingKind::safety) {
        return check + ": the patch failed this check, but not when the plan was repeated";
    }
    return runs == 0 ? check + ": the patch failed this check, and the base never did"
                     : fmt::format(
                           "{}: the patch failed this check, and {} of {} similar runs; the base "
                           "never did, but this can be chance",
                           check,
                           failed,
                           runs);
}

/// What the patch failed is no difference where the base fails it as well.
std::vector<std::string> Decider::shared_failures() const {
    std::vector<std::string> shared = groups_.notes();
    for (const std::string& check : patch_failed_) {
        if (base_has(check) && groups_.rows().empty()) {
            shared.push_back(check + ": the patch failed this check, and so did the base");
        }
    }
    return shared;
}

/// Some runs are unknown by chance, and the patch may run four times as often as the base.
bool Decider::patch_evades_judgement() const {
    const Tally real = total(Tier::processes);
    const std::uint64_t plans = real.pairs + real.patch_only + real.undecided;
    const bool often = patch_unfit_ >= 3 && 5 * patch_unfit_ > plans;
    return (patch_void_ >= 2 || often) && patch_unfit_ > 4 * base_unfit_;
}

std::vector<std::string> Decider::too_few_pairs(const Tally& simulated, const Tally& real) const {
    const Tally all = total();
    // Where most could not be judged, time is not what they need.
    const bool unfit =
        all.undecided > all.pairs + all.patch_only || (all.pairs == 0 && all.undecided > 0);
    if (!unfit && all.reached + all.reached_alone == 0 && !gaps_.empty()) {
        return {};
    }
    std::string pairs = report::counted(real.reached, "real pair");
    if (simulated.reached > 0) {
        pairs = report::counted(simulated.reached, "simulated pair") +
                (real.reached > 0 ? " and " + pairs : "");
    }
    if (real.reached_alone > 0) {
        pairs +=
            fmt::format(" and {} of the patch alone", report::counted(real.reached_alone, "run"));
    }
    std::vector<std::string> open{fmt::format(
        "too few runs {}were conclusive ({}){}; {}",
        all.reached < all.pairs || all.reached_alone < all.patch_only ? "reached the change and "
                                                                      : "",
        all.reached + all.reached_alone == 0 ? "none" : pairs,
        simulated_ ? "" : ", and the simulator does not run all that the patch changes",
        unfit ? fmt::format("{} were not", all.undecided)
              : fmt::format("a pass needs {} real plans or {} simulated ones: raise --budget",
                            real_runs_min,
                            simulated_min))};
    for (const auto& [who, problem] :
         {std::pair("base", base_problem_), std::pair("patch", patch_problem_)}) {
        if (unfit && !problem.empty()) {
            open.push_back(fmt::format("the {}'s first inconclusive run is {}", who, problem));
        }
    }
    return open;
}

std::vector<std::string> Decider::open_questions() const {
    std::vector<std::string> open = groups_.doubts();
    for (const std::string& check : patch_failed_) {
        // What the base has, too, is for the tests.
        if (!base_has(check) && !convicted_by(check)) {
            open.push_back(unsettled_words(check));
        }
    }
    for (const Confirmation& each : confirmations_) {
        const Capability* capability = find_capability(each.check);
        if (capability != nullptr && each.around.against > 0 &&
            each.around_failed == each.around_runs && loss_is_open(each) &&
            watches_loss(each.check)) {
            open.push_back(loss_words(each, *capability) + ", which is not proof; raise --budget");
        }
    }
    for (const std::string& check : patch_unpaired_) {
        if (!patch_failed_.contains(check) && !base_has(check) && !base_unpaired_.contains(check)) {
            open.push_back(check +
                           ": only the patch failed this check, in a repeated or interrupted run");
        }
    }
    const Tally all = total();
    const auto doubt = [&](const char* kind, const Discordant& pairs) {
        if (log_evidence(pairs) >= std::log(doubtful)) {
            open.push_back(sentence(kind, pairs, "patch") + ", which is suspicious, but not proof");
        }
    };
    doubt("safety", all.safety);
    doubt("liveness", all.service);
    Tally simulated = total(Tier::simulation);
    const Tally real = total(Tier::processes);
    simulated.reached = simulated.sampled;  // A branch repeats the executions of its parent.
    open.insert(open.end(), gaps_.begin(), gaps_.end());
    if ((simulated.reached < simulated_min || !simulated_) &&
        (real.pairs == 0 || real.reached + real.reached_alone < real_runs_min)) {
        const std::vector<std::string> few = too_few_pairs(simulated, real);
        open.insert(open.end(), few.begin(), few.end());
    } else if (real.pairs + real.patch_only == 0 && patch_unfit_ > 0) {
        open.push_back("on real processes, every run of the patch was inconclusive: " +
                       patch_problem_);
    } else if (patch_evades_judgement()) {
        open.push_back(fmt::format(
            "in {} plans only the patch was inconclusive, and in {} only the base; for example {}",
            patch_unfit_,
            base_unfit_,
            patch_alone_problem_));
    }
    return open;
}

bool Decider::convicted_by(const std::string& check) const {
    for (const auto& [name, row] : groups_.rows()) {
        if (row.check == check && groups_.blames(name)) {
            return true;
        }
    }
    return setbacks_.contains(check) ||
           std::ranges::any_of(confirmations_, [&](const Confirmation& each) {
               return each.check == check && proved(each) && (of_service(each) || !base_has(check));
           });
}

bool Decider::settled() const {
    const Tally all = total();
    return !proofs().empty() || convicts(all.safety, alpha_of_test()) ||
           convicts(all.service, alpha_of_test());
}

Decision Decider::decision(const std::string& cut_short) const {
    const Tally all = total();
    const double alpha = alpha_of_test();
    Decision bad{Verdict::introduces_failures, proofs()};
    Decision good{Verdict::fixes_failures, {}};
    const auto test = [&](const char* kind, const Discordant& pairs) {
        if (convicts(pairs, alpha)) {
            bad.reasons.push_back(sentence(kind, pairs, "patch"));
        }
        if (convicts(turned(pairs), alpha)) {
            good.reasons.push_back(sentence(kind, turned(pairs), "base"));
        }
    };
    test("safety", all.safety);
    test("liveness", all.service);
    std::vector<std::string> open = open_questions();
    add_costs(good, bad, open);
    if (!bad.reasons.empty()) {
        bad.reasons.insert(bad.reasons.end(), good.reasons.begin(), good.reasons.end());
        return bad;
    }
    if (!cut_short.empty() && good.reasons.empty()) {
        open.insert(open.begin(), cut_short);
    }
    if (!open.empty()) {
        return {Verdict::could_not_tell, std::move(open)};
    }
    return good.reasons.empty() ? Decision{Verdict::no_difference, shared_failures()} : good;
}

std::optional<double> Decider::missing_budget() const {
    constexpr double margin = 1.5;
    const std::uint64_t sampled = total(Tier::simulation).sampled;
    return simulated_ && sampled > 0 && sampled < simulated_min
               ? std::optional(margin * simulated_min / static_cast<double>(sampled))
               : std::nullopt;
}

std::vector<std::string> Decider::further_groups(Verdict verdict) const {
    using enum GroupTally::State;
    if (verdict == Verdict::no_difference) {
        return {};
    }
    return verdict == Verdict::could_not_tell ? groups_.sentences({rare})
                                              : groups_.sentences({rare, suspect});
}

Tally Decider::total(std::optional<Tier> tier) const {
    Tally sum;
    for (const auto& [where, tally] : tallies_) {
        if (!tier || where.first == *tier) {
            sum += tally;
        }
    }
    return sum;
}

Sight Decider::sight(Tier tier) const {
    Tally sum = total(tier);
    const Tally all = total();
    sum.reached = tier == Tier::simulation ? sum.sampled : sum.reached;
    Sight sight{tier, sum.pairs, {}, {}, sum.reached};
    const std::uint64_t proof =
        std::max<std::uint64_t>(groups_.seeds_for_doubt(), tier == Tier::simulation ? 1 : 2);
    sight.safety = smallest_rate(sum.reached + sum.reached_alone, proof, options_.power);
    sight.service = smallest_rate(
        sum.sampled, convicting_pairs(alpha_of_test(), all.service.opposite), options_.power);
    return sight;
}

}  // namespace squall::harness::compare
