// The part of a simulated node that does not depend on its Raft: whether its process is up or
// paused, its clock and its disk. Clock and disk outlive the process. It is passive: it knows no
// event queue and no network.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "harness/drivers/sim/virtual_clock.hpp"
#include "harness/drivers/sim/virtual_disk.hpp"
#include "raft/core.hpp"

namespace squall::harness::sim {

class VirtualMachine {
  public:
    VirtualMachine(std::uint64_t seed, NodeId id) : id_(id), disk_(seed, id) {}

    virtual ~VirtualMachine() = default;
    VirtualMachine(const VirtualMachine&) = delete;
    VirtualMachine& operator=(const VirtualMachine&) = delete;

    [[nodiscard]] NodeId id() const { return id_; }

    [[nodiscard]] bool up() const { return up_; }

    [[nodiscard]] bool paused() const { return paused_; }

    [[nodiscard]] bool running() const { return up_ && !paused_; }

    /// Counts the starts, from 1.
    [[nodiscard]] std::uint64_t incarnation() const { return incarnation_; }

    /// Returns role, term and leader, or nothing if the node does not report them. Only when up.
    [[nodiscard]] virtual std::optional<raft::Standing> claimed_standing() const = 0;

    /// Returns the last applied index. Only when up.
    [[nodiscard]] virtual raft::Index applied() const = 0;

    /// Loses the data that was not yet handed to the disk. Harmless when not up.
    void kill(Time now) {
        if (up_) {
            crash(now, VirtualDisk::Crash::process);
        }
    }

    /// Also puts unsynced data at risk, whether up or not.
    void lose_power(Time now) { crash(now, VirtualDisk::Crash::power); }

    void pause() { paused_ = true; }

    /// Only when paused.
    virtual void resume() { paused_ = false; }

    /// Returns the node's next deadline in true time: not before `now`, and the end of time while
    /// its clock stands still. Only when up.
    [[nodiscard]] Time next_deadline(Time now) const { return clock_.when(own_deadline(), now); }

    void set_clock(Time now, const nemesis::ClockRule& rule) { clock_.set(now, rule); }

    [[nodiscard]] const ClockReading& clock_reading() const { return clock_reading_; }

    /// Returns the new end of the write in progress, if the rule changes it.
    [[nodiscard]] virtual std::optional<Time> set_disk_rule(Time now,
                                                            const nemesis::DiskRule& rule) {
        const Time before = disk_.idle_at();
        disk_.set_rule(now, rule);
        return up_ && disk_.idle_at() != before ? std::optional(disk_.idle_at()) : std::nullopt;
    }

    /// Returns the disk error that the node must not survive, or nothing.
    [[nodiscard]] const std::string& doom() const { return doom_; }

    [[nodiscard]] const VirtualDisk& disk() const { return disk_; }

    void name_disk_calls() { disk_.name_calls(); }

    void corrupt(const nemesis::PowerFault& fault) { disk_.corrupt(fault); }

  protected:
    /// The deadline on the node's own clock.
    [[nodiscard]] virtual Time own_deadline() const = 0;

    /// Drops the memory of the process, including every open file.
    virtual void forget() = 0;

    void crash(Time now, VirtualDisk::Crash kind) {
        forget();
        doom_.clear();
        up_ = false;
        paused_ = false;
        disk_.crash(now, kind);
    }

    /// Also records that the node has seen its clock, which is the effect of a clock fault.
    [[nodiscard]] Time read_clock(Time now) {
        const Time own = clock_.own(now);
        clock_reading_.offset = own - now;
        if (clock_.bent() && changes_met_ != clock_.changes()) {
            changes_met_ = clock_.changes();
            ++clock_reading_.changes;
        }
        return own;
    }

    NodeId id_;
    VirtualDisk disk_;
    std::uint64_t incarnation_ = 0;
    bool up_ = false;
    std::string doom_;

  private:
    bool paused_ = false;
    VirtualClock clock_;
    ClockReading clock_reading_;
    std::uint64_t changes_met_ = 0;  ///< Of the clock, when it was last read.
};

}  // namespace squall::harness::sim
