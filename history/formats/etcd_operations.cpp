#include "history/formats/etcd_operations.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "history/assert.hpp"
#include "history/formats/import.hpp"

namespace squall::history::formats {

namespace {

Value batch_step(const char* function, std::string key, Value argument, Value result) {
    return Value::List{
        std::string(function), std::move(key), std::move(argument), std::move(result)};
}

/// Turns a batch of one step into that step.
void simplify_batch(TimedOperation& operation) {
    const bool ok = operation.outcome == Outcome::ok;
    const Value::List& steps = *(ok ? operation.result : operation.argument).as_list();
    if (steps.size() != 1) {
        return;
    }
    const Value::List step = *steps.front().as_list();
    operation.function = *step[0].as_string();
    operation.key = *step[1].as_string();
    operation.argument = step[2];
    operation.result = step[3];
    if (operation.function == "delete" && ok) {
        operation.applied = std::exchange(operation.result, {}) != Value(std::int64_t{0});
    }
}

Value range_step(const etcd::Step& step, const etcd::Result& result, std::int64_t revision) {
    Value::List entries;
    for (const auto& [key, entry] : result.entries) {
        entries.emplace_back(Value::List{key, entry.value});
    }
    if (step.end.empty() && revision <= 0 && entries.size() <= 1) {
        return batch_step(
            "read", step.key, {}, entries.empty() ? Value() : entries[0].as_list()->back());
    }
    const std::string zero(1, '\0');
    Value argument =
        step.end == zero ? Value() : Value(step.end.empty() ? step.key + zero : step.end);
    if (step.limit > 0 || revision > 0) {
        argument = Value::List{
            argument, std::max<std::int64_t>(step.limit, 0), std::max<std::int64_t>(revision, 0)};
    }
    return batch_step("range", step.key, std::move(argument), std::move(entries));
}

Value mutation_step(const etcd::Step& step, Value deleted) {
    return step.kind == etcd::Step::Kind::put
               ? batch_step("write", step.key, step.value, {})
               : batch_step("delete", step.key, {}, std::move(deleted));
}

class EtcdTranslation {
  public:
    explicit EtcdTranslation(const etcd::Report& report) {
        for (const etcd::Call& call : report.calls) {
            Lease& lease = leases_[call.request.lease];
            if (call.request.kind == etcd::Request::Kind::revoke) {
                lease.revoked = std::min(lease.revoked, call.called);
            } else if (call.response.kind == etcd::Response::Kind::complete) {
                lease.granted = std::min(lease.granted, call.returned);
            }
        }
        for (const etcd::Call& call : report.calls) {
            const std::vector<etcd::Step>* executed = executed_steps(call);
            for (const auto* branch : {&call.request.on_success, &call.request.on_failure}) {
                for (const etcd::Step& step : *branch) {
                    note_put(step, branch == executed ? call.response.revision : std::nullopt);
                }
            }
            for (const etcd::Result& result : call.response.results) {
                note_read(result);
            }
        }
    }

    void add(const etcd::Call& call, TimedOperation timed, std::vector<TimedOperation>& all) {
        const etcd::Request& request = call.request;
        const std::vector<etcd::Step>* executed = executed_steps(call);
        timed.function = "batch";
        timed.outcome = executed == nullptr ? Outcome::info : Outcome::ok;
        timed.revision = static_cast<std::uint64_t>(
            std::max<std::int64_t>(0, call.response.revision.value_or(0)));
        if (request.kind == etcd::Request::Kind::revoke) {
            return add_revocation(request.lease, timed, all);
        }
        if (request.kind == etcd::Request::Kind::transaction) {
            timed.argument = possible_mutations(request);
        } else if (request.kind != etcd::Request::Kind::range || executed == nullptr ||
                   executed->front().keys_only) {
            return;
        }
        if (executed != nullptr) {
            timed.result = steps_with_results(call, *executed);
        }
        simplify_batch(all.emplace_back(std::move(timed)));
    }

  private:
    struct Lease {
        std::int64_t granted = INT64_MAX;  ///< It certainly exists between these times.
        std::int64_t revoked = INT64_MAX;
        std::set<std::string> keys;
    };

    /// Returns the steps that took effect, or null if the response does not show them. In etcd's
    /// model, a put with a missing lease succeeds without any effect.
    const std::vector<etcd::Step>* executed_steps(const etcd::Call& call) {
        const auto& steps =
            call.response.failed ? call.request.on_failure : call.request.on_success;
        const auto has_effect = [&](const etcd::Step& step) {
            const Lease& lease = leases_[step.lease];
            return step.lease == 0 ||
                   (lease.granted < call.called && call.returned < lease.revoked);
        };
        return call.response.kind == etcd::Response::Kind::complete &&
                       call.response.results.size() == steps.size() &&
                       std::ranges::all_of(steps, has_effect)
                   ? &steps
                   : nullptr;
    }

    /// A put is the better witness of a value than a read that is being checked.
    void note_read(const etcd::Result& result) {
        for (const auto& [key, entry] : result.entries) {
            if (entry.value != Value(std::string())) {
                values_.try_emplace({key, entry.modified}, entry.value);
            }
        }
    }

    void note_put(const etcd::Step& step, std::optional<std::int64_t> revision) {
        if (step.lease != 0) {
            leases_[step.lease].keys.insert(step.key);
        }
        if (step.kind == etcd::Step::Kind::put && revision) {
            values_[{step.key, *revision}] = step.value;
        }
    }

    static Value::List possible_mutations(const etcd::Request& request) {
        Value::List possible;
        for (const auto* branch : {&request.on_success, &request.on_failure}) {
            for (const etcd::Step& step : *branch) {
                if (step.kind != etcd::Step::Kind::range) {
                    possible.push_back(mutation_step(step, {}));
                }
            }
        }
        return possible;
    }

    [[nodiscard]] Value::List steps_with_results(const etcd::Call& call,
                                                 const std::vector<etcd::Step>& steps) const {
        Value::List done;
        // A comparison that holds is a read of the value that its revision wrote.
        for (const auto& [key, modified, version] : call.request.comparisons) {
            const auto value = values_.find({key, modified});
            if (!call.response.failed && version == 0 &&
                (modified == 0 || value != values_.end())) {
                done.push_back(
                    batch_step("read", key, {}, modified == 0 ? Value() : value->second));
            }
        }
        for (std::size_t i = 0; i < steps.size(); ++i) {
            const etcd::Result& result = call.response.results[i];
            if (steps[i].kind != etcd::Step::Kind::range) {
                done.push_back(mutation_step(steps[i], result.deleted));
            } else if (!steps[i].keys_only) {
                done.push_back(range_step(steps[i], result, call.request.revision));
            }
        }
        return done;
    }

    /// The keys of a lease depend on the order, so any key that it ever had may vanish.
    void add_revocation(std::int64_t lease,
                        const TimedOperation& timed,
                        std::vector<TimedOperation>& all) {
        constexpr std::size_t deletes_max = 1'000'000;
        for (const std::string& key : leases_[lease].keys) {
            if (++deletes_ > deletes_max) {
                throw BadInput{timed.line, "", "revocations concern more than a million keys"};
            }
            TimedOperation& removal = all.emplace_back(timed);
            removal.function = "delete";
            removal.key = key;
            removal.outcome = Outcome::info;
        }
    }

    std::map<std::pair<std::string, std::int64_t>, Value> values_;  ///< By key and revision.
    std::map<std::int64_t, Lease> leases_;
    std::size_t deletes_ = 0;
};

}  // namespace

std::vector<TimedOperation> translate_etcd_calls(const etcd::Report& report,
                                                 const std::vector<TimedOperation>& times) {
    SQUALL_ASSERT(times.size() == report.calls.size());
    EtcdTranslation translation(report);
    std::vector<TimedOperation> operations;
    for (std::size_t i = 0; i < times.size(); ++i) {
        TimedOperation timed = times[i];
        timed.etcd_call = i;
        translation.add(report.calls[i], std::move(timed), operations);
    }
    return operations;
}

}  // namespace squall::history::formats
