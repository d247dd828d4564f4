// Every workload, in the order in which `squall list` shows them.
#include <algorithm>
#include <array>

#include "workloads/workload.hpp"

namespace squall::workloads {

const Workload& append_workload();
const Workload& bank_workload();
const Workload& counter_workload();
const Workload& election_workload();
const Workload& fenced_lock_workload();
const Workload& key_value_workload();
const Workload& lin_kv_create_workload();
const Workload& lin_kv_workload();
const Workload& list_append_workload();
const Workload& lock_workload();
const Workload& multi_register_workload();
const Workload& queue_workload();
const Workload& register_workload();
const Workload& rw_register_workload();
const Workload& set_workload();
const Workload& unique_ids_workload();
const Workload& unordered_queue_workload();
const Workload& watch_workload();

std::span<const Workload* const> workloads() {
    static const std::array<const Workload*, 18> all{
        &register_workload(),
        &append_workload(),
        &set_workload(),
        &counter_workload(),
        &lin_kv_workload(),
        &lin_kv_create_workload(),
        &list_append_workload(),
        &rw_register_workload(),
        &multi_register_workload(),
        &bank_workload(),
        &queue_workload(),
        &unordered_queue_workload(),
        &unique_ids_workload(),
        &election_workload(),
        &lock_workload(),
        &fenced_lock_workload(),
        &watch_workload(),
        &key_value_workload(),
    };
    return all;
}

const Workload* find_workload(std::string_view name) {
    const auto all = workloads();
    const auto found = std::find_if(all.begin(), all.end(), [name](const auto* candidate) {
        return candidate->name() == name;
    });
    return found == all.end() ? nullptr : *found;
}

bool uses(std::string_view workload, Interface interface) {
    const Workload* found = find_workload(workload);
    return found != nullptr && found->interface() == interface;
}

bool is_mutation(std::string_view function) {
    return function != "read" && function != "leader" && function != "echo" &&
           function != "watch" && function != "local-read" && function != "digest" &&
           function != "range";
}

bool may_be_refused(std::string_view function) {
    return is_conditional(function) || function == "acquire" || function == "release";
}

bool answers_with_value(std::string_view function) {
    return !is_mutation(function) || function == "dequeue" || function == "generate" ||
           function == "acquire" || function == "release" || function == "apply";
}

bool is_conditional(std::string_view function) {
    return function == "cas" || function == "cas-or-create";
}

}  // namespace squall::workloads
