#include "harness/run/read_sweep.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace squall::harness {
namespace {

constexpr std::uint32_t sweep_readers_per_node = 2;
constexpr std::uint32_t sweep_readers_min = 4;
constexpr Duration pause_after_failed_read = std::chrono::milliseconds(20);

/// Each read of raft-node waits for a round of heartbeats, which concurrent reads share. Other
/// systems may need a process per reader, a swarm plan may limit the clients, and older plans keep
/// their histories.
std::uint32_t sweep_readers(const Plan& plan, KeyNumber keys) {
    constexpr KeyNumber keys_per_reader = 400;
    constexpr std::uint32_t per_node_max = 8;
    const std::uint32_t wanted =
        plan.clients_back_off && !plan.swarm && plan.has(Ability::high_load)
            ? keys / keys_per_reader
            : 0;
    return std::max(std::clamp(wanted, sweep_readers_per_node, per_node_max) * plan.nodes,
                    sweep_readers_min);
}

}  // namespace

ReadSweep::ReadSweep(const Plan& plan, const WriteOnceKeys& keys, Operations& operations)
    : plan_(plan), keys_(keys), operations_(operations) {}

void ReadSweep::start(Time now, std::vector<SweepLane> lanes, SweepOptions options) {
    lanes_ = std::move(lanes);
    timed_out_.clear();
    options_ = std::move(options);
    give_up_.assign(lanes_.size(), now + options_.patience);
    for (SweepLane& lane : lanes_) {
        std::ranges::reverse(lane.keys);  // Readers take them from the back.
    }
    while (readers_.size() < sweep_readers(plan_, keys_.count())) {
        readers_.push_back({operations_.new_session()});
    }
    for (std::size_t index = 0; index < readers_.size() && !lanes_.empty(); ++index) {
        Reader& reader = readers_[index];
        reader.lane = index % lanes_.size();
        reader.node = lanes_[reader.lane].node;
        reader.due = now;
    }
}

void ReadSweep::abandon() {
    options_.deadline = Time::min();
}

void ReadSweep::run_due(Time now) {
    for (std::uint32_t index = 0; index < readers_.size(); ++index) {
        Reader& reader = readers_[index];
        if (!reader.due || *reader.due > now) {
            continue;
        }
        reader.due.reset();
        SweepLane& lane = lanes_[reader.lane];
        if (lane.keys.empty() || now > std::min(options_.deadline, give_up_[reader.lane])) {
            continue;
        }
        workloads::Request request = keys_.read_of(lane.keys.back());
        reader.reading = lane.keys.back();
        lane.keys.pop_back();
        if (options_.function == "digest") {
            request = {options_.function, "", {}};
        } else if (!options_.function.empty()) {
            request.function = options_.function;
        }
        operations_.invoke(
            Owner{true, index}, reader.session, reader.node, std::move(request), options_.pinned);
    }
}

void ReadSweep::take(Time now, std::size_t index, KeyNumber key, const history::Event& read) {
    SweepLane& lane = lanes_[index];
    (WriteOnceKeys::shows(key, read.value) ? lane.present : lane.absent).push_back(key);
    lane.latest = read.value;
    lane.servers.insert(read.node);
    give_up_[index] = now + options_.patience;
}

/// Spares the retry, so that a sweep advances even if every response is late.
void ReadSweep::take_late(Time now, const Completed& ended) {
    const auto [index, key] = timed_out_.at(ended.event.client);
    bool needed = std::erase(lanes_[index].keys, key) > 0;
    for (Reader& reader : readers_) {
        if (reader.lane == index && reader.reading == key) {
            needed = !std::exchange(reader.served_late, true);
        }
    }
    if (needed) {
        take(now, index, key, ended.event);
    }
}

void ReadSweep::completed(Time now, const Completed& ended) {
    const bool empty_digest = options_.function == "digest" && ended.event.value.is_null();
    const bool ok = ended.event.type == history::EventType::ok && !empty_digest;
    if (ended.late) {
        if (ok && timed_out_.contains(ended.event.client)) {
            take_late(now, ended);
        }
        return;
    }
    Reader& reader = readers_[ended.owner.index];
    const KeyNumber key = std::exchange(reader.reading, std::nullopt).value_or(0);
    operations_.advance(reader.session, ended);
    reader.due = now;
    timed_out_.erase(ended.event.client);
    if (std::exchange(reader.served_late, false)) {
        return;
    }
    if (!ok) {
        timed_out_[ended.event.client] = {reader.lane, key};
        lanes_[reader.lane].keys.push_back(key);
        reader.node = options_.pinned ? reader.node : reader.node % plan_.nodes + 1;
        reader.due = now + pause_after_failed_read;
        return;
    }
    take(now, reader.lane, key, ended.event);
    if (!options_.pinned && ended.event.node != 0) {
        reader.node = ended.event.node;
    }
}

std::optional<Time> ReadSweep::next_due() const {
    std::optional<Time> due;
    for (const Reader& reader : readers_) {
        due = reader.due && (!due || *reader.due < *due) ? reader.due : due;
    }
    return due;
}

bool ReadSweep::done() const {
    return std::ranges::none_of(readers_,
                                [](const Reader& reader) { return reader.due || reader.reading; });
}

}  // namespace squall::harness
