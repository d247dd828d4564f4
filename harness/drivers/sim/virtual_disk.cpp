#include "harness/drivers/sim/virtual_disk.hpp"

#include <algorithm>
#include <utility>

#include "harness/drivers/sim/between.hpp"

namespace squall::harness::sim {

using raft::storage::CrashPolicy;
using raft::storage::DiskError;
using std::chrono::microseconds;
using Kind = DiskCall::Kind;

namespace {

constexpr Duration sync_min = microseconds(100);
constexpr Duration sync_max = microseconds(2000);
constexpr Duration change_min = microseconds(2);
constexpr Duration change_max = microseconds(20);

bool is_sync(Kind kind) {
    return kind == Kind::sync || kind == Kind::directory_sync;
}

}  // namespace

class VirtualDisk::OpenFile final : public raft::storage::File {
  public:
    OpenFile(VirtualDisk& disk, std::unique_ptr<raft::storage::File> file, std::string name)
        : disk_(disk), file_(std::move(file)), name_(std::move(name)) {}

    void write(std::uint64_t offset, std::string_view bytes) override {
        disk_.call(Kind::write, offset + bytes.size() > file_->size(), name_);
        file_->write(offset, bytes);
    }

    std::string read(std::uint64_t offset, std::size_t size) override {
        return file_->read(offset, size);
    }

    void allocate(std::uint64_t size) override {
        if (size > file_->size()) {
            disk_.call(Kind::allocate, true, name_);
            file_->allocate(size);
        }
    }

    std::uint64_t size() override { return file_->size(); }

    void sync_data() override {
        disk_.call(Kind::sync, false, name_);
        if (disk_.happens(disk_.rule_.sync_error)) {
            ++disk_.counters_.sync_errors;
            disk_.calls_.back().failed = true;
            disk_.disk_.fail_next_sync();
        }
        file_->sync_data();
    }

  private:
    VirtualDisk& disk_;
    std::unique_ptr<raft::storage::File> file_;
    std::string name_;
};

VirtualDisk::VirtualDisk(std::uint64_t seed, NodeId node) : stream_(seed, "disk"), node_(node) {
    disk_.mark();
}

// ---- for the storage

std::unique_ptr<raft::storage::File> VirtualDisk::open(const std::string& name, bool create) {
    if (create) {
        call(Kind::directory_change, true, name);
    }
    return std::make_unique<OpenFile>(*this, disk_.open(name, create), name);
}

void VirtualDisk::rename(const std::string& from, const std::string& to) {
    call(Kind::rename, false, to);
    disk_.rename(from, to);
}

void VirtualDisk::remove(const std::string& name) {
    call(Kind::directory_change, false, name);
    disk_.remove(name);
}

std::vector<std::string> VirtualDisk::list() {
    return disk_.list();
}

void VirtualDisk::sync_directory() {
    // After a failure, nothing is lost and nothing is promised.
    perform(Kind::directory_sync, false, ".");
    disk_.sync_directory();
}

void VirtualDisk::perform(Kind kind, bool needs_room, std::string_view file) {
    call(kind, needs_room, file);
    if (is_sync(kind) && happens(rule_.sync_error)) {
        ++counters_.sync_errors;
        fail(kind == Kind::sync ? "fsync: input/output error"
                                : "fsync of the directory: input/output error");
    }
}

// ---- for the node

void VirtualDisk::begin(Time now) {
    if (contents_ != nullptr) {
        contents_->settle(calls_.size());
    }
    disk_.mark();
    calls_.clear();
    idle_at_ = now;
}

void VirtualDisk::crash(Time now, Crash kind) {
    // The calls are one after the other: those that had begun are the first ones, and a sync among
    // them that had not ended has confirmed nothing.
    std::uint64_t kept = 0;
    for (const DiskCall& each : calls_) {
        const bool ended = each.end <= now && each.end != Time::max();
        const bool happened = is_sync(each.kind) ? ended : each.start < now;
        if (!happened || (contents_ == nullptr && kept == disk_.operations())) {
            break;
        }
        ++kept;
    }
    disk_.take_back_to(kept);
    const std::uint64_t choice = draw(Draw::crash_choice);
    CrashPolicy policy{CrashPolicy::Unsynced::keep, choice >> 2U};
    if (kind == Crash::power) {
        constexpr CrashPolicy::Unsynced ways[]{CrashPolicy::Unsynced::drop,
                                               CrashPolicy::Unsynced::prefix,
                                               CrashPolicy::Unsynced::scatter,
                                               CrashPolicy::Unsynced::scatter};
        policy.unsynced = ways[choice % 4];
    }
    raft::storage::CrashLosses losses = disk_.crash(policy);
    if (contents_ != nullptr) {
        contents_->settle(kept);
        losses = kind == Crash::power ? contents_->lose_power(choice) : losses;
    }
    counters_.bytes_lost += static_cast<std::int64_t>(losses.bytes);
    counters_.directory_changes_lost += static_cast<std::int64_t>(losses.directory_changes);
    calls_.clear();
    idle_at_ = now;
}

void VirtualDisk::replace(Time now) {
    contents_ = nullptr;
    for (const std::string& name : disk_.list()) {
        disk_.remove(name);
    }
    disk_.sync_directory();
    begin(now);
}

// ---- for faults

void VirtualDisk::set_rule(Time now, const nemesis::DiskRule& rule) {
    const bool released = rule_.stuck && !rule.stuck;
    rule_ = rule;
    Time previous_end{};
    for (DiskCall& each : calls_) {
        if (each.start > now) {
            const Duration saved = std::max(each.delay - rule.sync_delay, Duration::zero());
            each.delay -= saved;
            each.took -= saved;
        }
        if (each.start > now && each.end != Time::max()) {
            each.start = previous_end;
            each.end = each.start + each.took;
        }
        previous_end = each.end;
    }
    idle_at_ = calls_.empty() ? idle_at_ : previous_end;
    if (!released || idle_at_ != Time::max()) {
        return;
    }
    Time at = now;
    for (DiskCall& each : calls_) {
        if (each.end == Time::max()) {
            each.start = std::min(each.start, at);
            each.end = at + each.took;
            at = each.end;
        }
    }
    idle_at_ = at;
}

void VirtualDisk::corrupt(const nemesis::PowerFault& loss) {
    for (std::uint32_t i = 0; i < loss.bit_flips + loss.truncations; ++i) {
        const bool truncates = i >= loss.bit_flips;
        if (contents_ == nullptr && !truncates) {
            flip_a_bit();
        } else if (contents_ != nullptr &&
                   contents_->corrupt(draw(Draw::flip), truncates, loss.any_file)) {
            ++(truncates ? counters_.files_truncated : counters_.bits_flipped);
        }
    }
}

void VirtualDisk::flip_a_bit() {
    const std::vector<std::string> names = disk_.list();
    std::uint64_t bytes = 0;
    for (const std::string& name : names) {
        bytes += disk_.contents(name).find_last_not_of('\0') + 1;
    }
    if (bytes == 0) {
        return;
    }
    const std::uint64_t bits = draw(Draw::flip);
    std::uint64_t at = (bits >> 3U) % bytes;
    for (const std::string& name : names) {
        const std::uint64_t used = disk_.contents(name).find_last_not_of('\0') + 1;
        if (at < used) {
            disk_.flip_bit(name, at, static_cast<unsigned>(bits % 8));
            ++counters_.bits_flipped;
            return;
        }
        at -= used;
    }
}

// ---- one call

void VirtualDisk::call(Kind kind, bool needs_room, std::string_view file) {
    const bool sync = is_sync(kind);
    syncs_ += sync ? 1U : 0U;
    DiskCall& made = calls_.emplace_back();
    made.kind = kind;
    if (names_calls_) {
        made.file = kind == Kind::directory_sync ? "." : file;
    }
    made.start = idle_at_;
    made.took = usual_duration(kind);
    if (sync && rule_.sync_delay > Duration::zero()) {
        made.delay = rule_.sync_delay;
        made.took += made.delay;
        ++counters_.syncs_delayed;
    }
    const bool waits = idle_at_ == Time::max();
    const bool stuck = waits || (sync && rule_.stuck);
    counters_.syncs_stuck += stuck && !waits ? 1 : 0;
    made.end = stuck ? Time::max() : made.start + made.took;
    idle_at_ = made.end;
    if (needs_room && rule_.full) {
        ++counters_.refusals_for_room;
        fail("no space left on device");
    }
    if (!sync && happens(rule_.write_error)) {
        ++counters_.write_errors;
        fail("write: input/output error");
    }
}

Duration VirtualDisk::usual_duration(Kind kind) {
    const std::uint64_t bits = draw(Draw::latency);
    return is_sync(kind) ? between(bits, sync_min, sync_max)
                         : between(bits, change_min, change_max);
}

void VirtualDisk::fail(const char* what) {
    calls_.back().failed = true;
    throw DiskError(what);
}

std::uint64_t VirtualDisk::draw(Draw what) {
    return stream_.bits(node_ * draws + what, drawn_[what]++);
}

bool VirtualDisk::happens(double probability) {
    if (probability <= 0) {
        return false;
    }
    return static_cast<double>(draw(Draw::fault) >> 11U) * 0x1.0p-53 < probability;
}

}  // namespace squall::harness::sim
