#include "harness/run/write_once.hpp"

#include <algorithm>
#include <chrono>
#include <string>

namespace squall::harness {
namespace {

using history::Value;
using workloads::Object;

/// Larger than the keys and values of any workload, and within 32 bits.
constexpr std::int64_t first_once_value = 100'000'000;
constexpr KeyNumber once_keys_max = 10'000'000;

constexpr std::uint32_t writers_min = 3;

/// A writer leaves a node that fails, and tries its own again after so many writes.
constexpr std::uint32_t writes_until_return = 64;

constexpr std::uint32_t failures_until_fallback = 6;
constexpr std::uint32_t keys_until_own_name = 16;

constexpr Duration pause_after_failed_write = std::chrono::milliseconds(50);

workloads::Request single_step(const char* function,
                               const std::string& key,
                               const Value& value,
                               Object object) {
    Value::List steps;
    steps.emplace_back(Value::List{std::string(function), key, value});
    return {"txn", "", std::move(steps), object};
}

/// Returns what precedes the number in the workload's keys, such as "k".
std::string workload_key_prefix(const Plan& plan) {
    const std::string key =
        workloads::find_workload(plan.workload)->generator({})->operation(0, 0).key;
    return key.substr(0, key.find_first_of("0123456789"));
}

bool contains_value(const Value& result, const Value& wanted) {
    std::vector<const Value*> unseen{&result};
    while (!unseen.empty()) {
        const Value* value = unseen.back();
        unseen.pop_back();
        if (const Value::List* list = value->as_list()) {
            for (const Value& element : *list) {
                unseen.push_back(&element);
            }
        } else if (*value == wanted) {
            return true;
        }
    }
    return false;
}

}  // namespace

WriteOnceKeys::WriteOnceKeys(const Plan& plan, const ClusterWatch& watch, Operations& operations)
    : plan_(plan), watch_(watch), operations_(operations) {
    if (const workloads::Workload* workload = workloads::find_workload(plan.workload)) {
        object_ = workload->object();
    }
}

void WriteOnceKeys::start(Time now) {
    if (plan_.write_once_rate <= 0) {
        return;
    }
    const std::uint32_t count = std::max(plan_.nodes, writers_min);
    writers_.resize(count);
    for (std::uint32_t index = 0; index < count; ++index) {
        writers_[index] = {.session = operations_.new_session(),
                           .node = index % plan_.nodes + 1,
                           .due = now + period() * (index + 1) / count};
    }
}

void WriteOnceKeys::finish(Time now, std::uint32_t count, Time deadline) {
    remaining_ = count;
    deadline_ = deadline;
    for (Writer& writer : writers_) {
        writer.due = count == 0 ? std::nullopt : std::optional(now);
    }
}

void WriteOnceKeys::resume(Time now) {
    finish(now, once_keys_max, Time::max());
    resumed_ = true;
}

WriteOnceKeys::Form WriteOnceKeys::possible_form() const {
    const workloads::Workload* workload = workloads::find_workload(plan_.workload);
    if (watch_.offers().keys || workload->model().ends_with("register")) {
        return Form::registers;
    }
    if (workload->interface() == workloads::Interface::transactions) {
        return Form::transactions;
    }
    const bool collection =
        workload->interface() == workloads::Interface::objects && object_ != Object::value;
    return collection ? Form::collections : Form::none;
}

void WriteOnceKeys::run_due(Time now) {
    for (std::uint32_t index = 0; index < writers_.size(); ++index) {
        Writer& writer = writers_[index];
        if (writer.writing || !writer.due || *writer.due > now) {
            continue;
        }
        // A client program's offers may become known only after the start.
        form_ = form_ == Form::none ? possible_form() : form_;
        if (remaining_ == 0U || now >= deadline_ || count() == once_keys_max ||
            (remaining_ && form_ == Form::none)) {
            writer.due.reset();
            continue;
        }
        writer.due = remaining_ ? now : now + period();
        if (form_ == Form::none || first_allowed(1, plan_.nodes, operations_.shielded()) == 0) {
            continue;
        }
        if (remaining_) {
            --*remaining_;
        }
        if ((++writer.writes % writes_until_return == 0 || resumed_) &&
            !watch_.gone(index % plan_.nodes + 1)) {
            writer.node = index % plan_.nodes + 1;
        }
        writer.node = first_allowed(writer.node, plan_.nodes, operations_.shielded());
        writer.writing = count();
        fallback_.push_back(needs_fallback_name());
        operations_.invoke(Owner{false, index}, writer.session, writer.node, write_of(count()));
        acknowledged_.push_back(false);
    }
}

void WriteOnceKeys::completed(Time now, const Completed& ended) {
    Writer& writer = writers_[ended.owner.index];
    const bool ok = ended.event.type == history::EventType::ok;
    const KeyNumber key =
        ended.late ? timed_out_.at(ended.event.client) : writer.writing.value_or(0);
    acknowledged_[key] = ok;
    if (ok) {
        (fallback_[key] ? fallback_names_work_ : own_names_work_) = true;
    }
    if (ended.late) {
        return;
    }
    if (ended.event.error == "timeout") {
        timed_out_[ended.event.client] = key;
    }
    operations_.advance(writer.session, ended);
    writer.writing.reset();
    if (ok) {
        latest_server_ = ended.event.node;
        writer.node = ended.event.node == 0 ? writer.node : ended.event.node;
    } else {
        ++failed_writes_;
        writer.node = writer.node % plan_.nodes + 1;
    }
    if (writer.due) {
        writer.due = std::max(*writer.due, ok && !resumed_ ? now : now + pause_after_failed_write);
    }
}

std::optional<Time> WriteOnceKeys::next_due() const {
    std::optional<Time> due;
    for (const Writer& writer : writers_) {
        if (!writer.writing && writer.due && (!due || *writer.due < *due)) {
            due = writer.due;
        }
    }
    return due;
}

bool WriteOnceKeys::stopped() const {
    return std::ranges::none_of(writers_,
                                [](const Writer& writer) { return writer.writing || writer.due; });
}

Duration WriteOnceKeys::period() const {
    // Recovery is judged by these writes, so even the lowest rate tries several within the bound.
    constexpr int tries_within_bound = 4;
    const double seconds = static_cast<double>(writers_.size()) / plan_.write_once_rate;
    return std::max(history::from_seconds(std::min(
                        seconds, history::to_seconds(plan_.recovery_bound) / tries_within_bound)),
                    Duration(writers_.size()));
}

/// A service may accept only keys that look like the workload's. It may also just have been
/// unavailable, so the audit's own names are tried again until one works.
bool WriteOnceKeys::needs_fallback_name() const {
    return plan_.fallback_keys && form_ == Form::registers && !own_names_work_ &&
           failed_writes_ >= failures_until_fallback && count() % keys_until_own_name != 0;
}

std::vector<KeyNumber> WriteOnceKeys::readable() const {
    std::vector<KeyNumber> keys;
    for (KeyNumber key = 0; key < count(); ++key) {
        if (fallback_[key] ? fallback_names_work_ : own_names_work_ || !fallback_names_work_) {
            keys.push_back(key);
        }
    }
    return keys;
}

std::string WriteOnceKeys::name_of(KeyNumber key) const {
    if (key < fallback_.size() && fallback_[key]) {
        return workload_key_prefix(plan_) + std::to_string(first_once_value + key);
    }
    // Maelstrom programs and transactions expect numbers.
    const bool named = form_ == Form::registers && named_keys_;
    return named ? "once" + std::to_string(key) : std::to_string(first_once_value + key);
}

workloads::Request WriteOnceKeys::write_of(KeyNumber key) const {
    const Value value(first_once_value + key);
    if (form_ == Form::transactions) {
        return single_step(object_ == Object::list ? "append" : "w", name_of(key), value, object_);
    }
    if (form_ == Form::collections) {
        return {object_ == Object::list ? "append" : "add", name_of(key), value, object_};
    }
    return {"write", name_of(key), value};
}

workloads::Request WriteOnceKeys::read_of(KeyNumber key) const {
    if (form_ == Form::transactions) {
        return single_step("r", name_of(key), {}, object_);
    }
    return {"read", name_of(key), {}, form_ == Form::collections ? object_ : Object::value};
}

bool WriteOnceKeys::shows(KeyNumber key, const Value& result) {
    return contains_value(result, Value(first_once_value + key));
}

}  // namespace squall::harness
