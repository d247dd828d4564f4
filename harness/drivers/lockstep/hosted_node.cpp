#include "harness/drivers/lockstep/hosted_node.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include "harness/drivers/lockstep/host.hpp"
#include "harness/drivers/sim/between.hpp"
#include "harness/run/plan/host_settings.hpp"
#include "history/assert.hpp"

namespace squall::harness::lockstep {

namespace {

/// How long a step takes. Input that arrives meanwhile makes the next batch. Short steps give more
/// interleavings; long ones give larger batches, and let several nodes share a round trip to the
/// host.
constexpr Duration step_min = std::chrono::microseconds(5);
constexpr Duration short_step_max = std::chrono::microseconds(50);
constexpr Duration long_step_max = std::chrono::milliseconds(3);
constexpr std::uint64_t short_steps_every = 5;  ///< In one of so many runs.
constexpr std::size_t inbox_lines_max = 20'000;
constexpr std::size_t inbox_bytes_max = std::size_t{64} << 20U;
constexpr std::size_t slow_syncs_max = 64;
constexpr std::uint32_t overdue_max = 1000;
/// JavaScript has exact integers of only 53 bits.
constexpr unsigned unused_seed_bits = 11;

/// The purposes of a node's random numbers.
enum NodeDraw : std::uint64_t { step_time, resumed_batch, life_seed, node_draws };

std::int64_t whole_milliseconds(Duration duration) {
    return duration / std::chrono::milliseconds(1);
}

raft::Role role_named(std::string_view name) {
    return name == "leader"      ? raft::Role::leader
           : name == "candidate" ? raft::Role::candidate
           : name == "follower"  ? raft::Role::follower
                                 : raft::Role::pre_candidate;
}

bool is_asynchronous(const DiskOperation& operation) {
    return operation.is_sync() && operation.number.has_value();
}

bool must_follow(const DiskOperation& later, const DiskOperation& sync) {
    using Kind = DiskOperation::Kind;
    if (sync.kind == Kind::sync_directory) {
        return later.kind == Kind::rename || later.kind == Kind::remove || later.kind == sync.kind;
    }
    return later.file == sync.file || (later.kind == Kind::rename && later.text == sync.file);
}

}  // namespace

HostedNode::HostedNode(const Plan& plan, NodeId id, bool traces_roles, bool reorders_syncs)
    : VirtualMachine(plan.seed, id),
      plan_(plan),
      traces_roles_(traces_roles),
      reorders_syncs_(reorders_syncs),
      stream_(plan.seed, "hosted-node"),
      step_max_(stream_.below(short_steps_every, 0, 0) == 0 ? short_step_max : long_step_max),
      server_(id),
      name_(fmt::format("n{}", id)) {}

std::string HostedNode::line_from_squall(std::string_view fields) const {
    return fmt::format(R"({{"src":"squall","dest":"{}","body":{{{}}}}})", name_, fields);
}

void HostedNode::open_files() {
    const bool emulated = plan_.has(Ability::emulation);
    if (!plan_.ordered_journal && !emulated) {
        life_.files =
            std::make_unique<HostedFiles>(disk_, plan_.strict_names, unsynced_truncation_);
    } else if (!journaled_) {
        journaled_.emplace(disk_, plan_.strict_names, plan_.seed + server_, emulated);
    }
}

void HostedNode::restore(Time now, const FileContents& backup) {
    using Kind = DiskOperation::Kind;
    SQUALL_ASSERT(!up_);
    disk_.replace(now);
    emptied_ = true;
    journaled_.reset();
    open_files();
    const auto execute = [this](const DiskOperation& operation) {
        journaled_ ? journaled_->execute(operation) : life_.files->execute(operation);
    };
    for (const auto& [name, bytes] : backup) {
        execute({Kind::write, name, bytes, {}});
        execute({Kind::sync, name, {}, {}});
    }
    execute({Kind::sync_directory, {}, {}, {}});
    life_.files.reset();
}

void HostedNode::start(Time now,
                       const nemesis::ChangedSettings& changed,
                       std::string_view more_fields) {
    ++incarnation_;
    up_ = true;
    disk_.begin(now);
    open_files();
    const std::vector<NodeId> founders = founders_of(plan_);
    HostSettings values = changed;
    values.merge(settings_at_start(plan_, id_, incarnation_));
    std::string settings;
    for (const auto& [setting, value] : values) {
        settings += fmt::format(
            "{}{}:{}", settings.empty() ? "" : ",", nlohmann::json(setting).dump(), value);
    }
    const bool emulated = plan_.has(Ability::emulation);
    life_.start_line =
        line_from_squall(fmt::format(
            R"("type":"start","node_ids":["n{}"],"join":{},"life":{},"seed":{},"now":{},)"
            R"("heartbeat_ms":{},"election_min_ms":{},"election_max_ms":{},"snapshot_interval":{},)"
            R"("settings":{{{}}},"files":{}{})",
            fmt::join(founders, R"(","n)"),
            replaced_ || std::ranges::count(founders, server_) == 0,
            incarnation_,
            stream_.bits(id_ * node_draws + life_seed, incarnation_) >> unused_seed_bits,
            read_clock(now).count(),
            whole_milliseconds(plan_.timing.heartbeat),
            whole_milliseconds(plan_.timing.election_min),
            whole_milliseconds(plan_.timing.election_max),
            plan_.snapshot_interval,
            settings,
            journaled_ ? journaled_->to_json(emulated) : life_.files->to_json(emulated),
            more_fields)) +
        "\n";
    life_.due = true;
}

void HostedNode::replace(Time now, ServerId server) {
    disk_.replace(now);
    journaled_.reset();
    server_ = server;
    replaced_ = true;
    name_ = fmt::format("n{}", server);
    emptied_ = true;
}

void HostedNode::forget() {
    // A kill may take back the sync that was to make a truncation durable.
    if (life_.files) {
        unsynced_truncation_ = unsynced_truncation_ || life_.files->has_truncated();
    }
    life_ = {};
}

void HostedNode::resume() {
    VirtualMachine::resume();
    // After a pause, a process may notice its timers before it has read all of its sockets.
    const std::uint64_t bits = stream_.bits(id_ * node_draws + resumed_batch, steps_);
    if ((bits & 1U) == 0) {
        life_.batch_max = (bits >> 1U) % (life_.inbox.size() + 1);
    }
}

bool HostedNode::has_room() const {
    return life_.inbox.size() < inbox_lines_max && life_.waiting_bytes < inbox_bytes_max;
}

void HostedNode::offer(std::string line) {
    if (has_room()) {
        deliver(std::move(line));
    }
}

void HostedNode::deliver(std::string line) {
    life_.waiting_bytes += line.size();
    life_.inbox.push_back(std::move(line));
}

std::string HostedNode::begin_step(Time now) {
    constexpr std::size_t usual_input_bytes = 500;
    std::string input = std::exchange(life_.start_line, {});
    input.reserve(usual_input_bytes);
    life_.steps_on_request = life_.lines_to_request > 0;
    life_.lines_to_request -= std::min(life_.lines_to_request, life_.batch_max);
    for (std::size_t left = std::exchange(life_.batch_max, SIZE_MAX);
         left > 0 && !life_.inbox.empty();
         --left) {
        input += life_.inbox.front();
        input += '\n';
        life_.waiting_bytes -= life_.inbox.front().size();
        life_.inbox.pop_front();
    }
    life_.due = false;
    life_.stepping = true;
    ++life_.steps;
    life_.stepped_at = read_clock(now);
    const fmt::format_int clock(life_.stepped_at.count());
    input.append(R"({"src":"squall","dest":")").append(name_);
    input.append(R"(","body":{"type":"step","now":)").append(clock.data(), clock.size());
    input.append("}}\n");
    busy_until_ =
        now +
        sim::between(stream_.bits(id_ * node_draws + step_time, ++steps_), step_min, step_max_);
    return input;
}

void HostedNode::add(Effect&& effect) {
    const auto* end = std::get_if<StepEnd>(&effect);
    if (end == nullptr) {
        life_.effects.push_back(std::move(effect));
        return;
    }
    life_.wake = end->wake;
    life_.overdue = end->wake <= life_.stepped_at ? life_.overdue + 1 : 0;
    if (life_.overdue >= overdue_max) {
        throw HostFailure{
            .problem = fmt::format("asked {} times in a row to be woken at a time that had passed "
                                   "(wake {}, now {})",
                                   overdue_max,
                                   end->wake.count(),
                                   life_.stepped_at.count()),
            .remedy = "set wake to a later time in nanoseconds, not to a delay"};
    }
}

std::optional<Effect> HostedNode::next_effect() {
    if (life_.stepping) {
        return std::nullopt;
    }
    std::deque<Effect>& effects = life_.effects;
    const auto disk_is_next = [&] {
        return !effects.empty() && std::holds_alternative<DiskOperation>(effects.front());
    };
    while (!life_.blocked && disk_is_next()) {
        Write write;
        while (disk_is_next() && (write.empty() || !write.back().is_sync())) {
            write.push_back(std::get<DiskOperation>(std::move(effects.front())));
            life_.waiting_bytes += write.back().text.size();
            effects.pop_front();
        }
        life_.blocked = !is_asynchronous(write.back());
        queue(std::move(write));
    }
    if (life_.blocked || effects.empty()) {
        return std::nullopt;
    }
    std::optional<Effect> effect(std::move(effects.front()));
    effects.pop_front();
    return effect;
}

void HostedNode::queue(Write write) {
    // Operations on one file keep their order, so that a sync never covers a later write.
    std::erase_if(life_.slow_syncs, [&](const SlowSync& slow) {
        const bool needed = std::ranges::any_of(write, [&slow](const DiskOperation& later) {
            return must_follow(later, slow.operation);
        });
        if (needed) {
            life_.writes.push_back({slow.operation});
        }
        return needed;
    });
    if (reorders_syncs_ && is_asynchronous(write.back()) &&
        life_.slow_syncs.size() < slow_syncs_max) {
        if (const Duration delay = draw_sync_delay(); delay > Duration{}) {
            life_.slow_syncs.push_back({std::move(write.back()), delay});
            write.pop_back();
        }
    }
    if (!write.empty()) {
        life_.writes.push_back(std::move(write));
    }
}

/// Even the rare long delays are too short to cause an election, because this is no fault.
Duration HostedNode::draw_sync_delay() {
    constexpr Duration usual_max = std::chrono::milliseconds(4);
    constexpr Duration rare_max = std::chrono::milliseconds(50);
    const std::uint64_t bits = history::Stream(plan_.seed, "slow-syncs").bits(id_, ++syncs_);
    const Duration longest =
        std::min(bits % 16 == 0 ? rare_max : usual_max, plan_.timing.election_min / 10);
    return bits % 2 == 0 ? sim::between(bits, {}, longest) : Duration{};
}

std::optional<Time> HostedNode::release_syncs(Time now) {
    Time next = Time::max();
    for (auto slow = life_.slow_syncs.begin(); slow != life_.slow_syncs.end();) {
        const Time due = slow->due.value_or(now + slow->delay);
        if (due <= now) {
            life_.writes.push_back({std::move(slow->operation)});
            slow = life_.slow_syncs.erase(slow);
        } else {
            next = std::min(next, due);
            slow->due = due;
            ++slow;
        }
    }
    const bool changed = std::exchange(life_.sync_alarm, next) != next;
    return changed && next != Time::max() ? std::optional(next) : std::nullopt;
}

std::optional<Time> HostedNode::begin_write(Time now) {
    if (life_.writing || life_.writes.empty()) {
        return std::nullopt;
    }
    life_.writing = used_disk_ = true;
    disk_.begin(now);
    try {
        for (const DiskOperation& operation : life_.writes.front()) {
            life_.waiting_bytes -= operation.text.size();
            journaled_ ? journaled_->execute(operation) : life_.files->execute(operation);
        }
    } catch (const raft::storage::DiskError& error) {
        life_.write_error = error.what();
    }
    return disk_.idle_at();
}

void HostedNode::end_write() {
    if (!life_.writing || !life_.write_error.empty()) {
        doom_ = life_.write_error;
        return;
    }
    if (const DiskOperation& last = life_.writes.front().back(); is_asynchronous(last)) {
        deliver(
            line_from_squall(fmt::format(R"("type":"synced","id":{})", last.number.value_or(0))));
    }
    life_.writes.pop_front();
    life_.writing = false;
    life_.blocked = life_.blocked && !life_.writes.empty();
}

void HostedNode::infer_role(std::string_view role, std::uint64_t term) {
    life_.inferred.reset();
    if (role != "unknown") {
        life_.inferred = {role_named(role), term, role == "leader" ? id_ : 0};
    }
}

void HostedNode::follow(checker::TraceBody& event) {
    if (auto* init = std::get_if<checker::TraceInit>(&event)) {
        // A host may not declare its own disk replaced, which would excuse a lost vote.
        init->replaced = std::exchange(emptied_, false);
        life_.applied = init->snapshot_index;
        life_.durable = init->last_index;
        life_.standing.term = init->term;
    } else if (const auto* durable = std::get_if<checker::TraceDurable>(&event)) {
        life_.durable = durable->index;
    } else if (const auto* members = std::get_if<checker::TraceConfiguration>(&event)) {
        life_.configured = members->index;
    } else if (const auto* role = std::get_if<checker::TraceRole>(&event)) {
        life_.standing = {role_named(role->role), role->term, role->leader};
    } else if (const auto* apply = std::get_if<checker::TraceApply>(&event);
               apply != nullptr && !apply->terms.empty()) {
        life_.applied = std::max(life_.applied, apply->first + apply->terms.size() - 1);
    } else if (const auto* snapshot = std::get_if<checker::TraceSnapshot>(&event)) {
        life_.applied = std::max(life_.applied, snapshot->index);
    }
}

}  // namespace squall::harness::lockstep
