#include "harness/drivers/process/stdio/stdio_node.hpp"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <system_error>
#include <utility>

#include "harness/support/remark.hpp"
#include "harness/systems/maelstrom/messages.hpp"

namespace squall::harness::process {

namespace {

using Clock = std::chrono::steady_clock;

/// A node that is being ended closes its output a moment before it is gone.
constexpr auto output_grace = std::chrono::seconds(1);

/// Whoever is busy, or kept from the CPU, reads on before that.
constexpr auto deaf_after = std::chrono::seconds(2);

/// Some hundred milliseconds.
constexpr int looks_before_peers = 4;
constexpr std::size_t early_bytes_max = std::size_t{8} << 20U;

}  // namespace

StdioNode::StdioNode(NodeId node,
                     NodeNames names,
                     const std::string& directory,
                     const maelstrom::LeaderPattern* pattern,
                     bool show_log)
    : node_(node),
      names_(names),
      pattern_(pattern),
      show_log_(show_log),
      data_directory_(directory + "/data"),
      log_(directory + "/log"),
      claims_(node, directory + "/trace") {}

void StdioNode::spawning(boost::asio::io_context& io,
                         StdioPipes::Events events,
                         os::Command& command) {
    events.line = [this, pass = std::move(events.line)](std::string_view line) {
        took_part_ = true;
        pass(line);
    };
    pipes_ = std::make_unique<StdioPipes>(io, StdioPipes::Limits{}, std::move(events));
    command.input = pipes_->node_input();
    command.output = pipes_->node_output();
}

bool StdioNode::restarts_empty() const {
    std::error_code unreadable;
    return took_part_ && (std::filesystem::is_empty(data_directory_, unreadable) || unreadable);
}

void StdioNode::started(bool joins) {
    initialised_ = false;
    paused_ = false;
    interrupted_ = false;
    early_.clear();
    looks_since_init_ = 0;
    output_ended_.reset();
    reign_.reset();
    if (pattern_ != nullptr && pattern_->tells_terms()) {
        claims_.begin_life();
    }
    pipes_->start();
    static_cast<void>(pipes_->write(maelstrom::init_line(node_, names_, ++init_id_, joins)));
}

void StdioNode::ended() {
    static_cast<void>(look());
    if (reads_log()) {
        log_.end_life(scanner());
    }
    if (pipes_) {
        pipes_->drain();
        pipes_.reset();
    }
    initialised_ = false;
    reign_.reset();
}

bool StdioNode::initialised_by(std::string_view type, std::optional<std::uint64_t> reply_to) {
    const bool first = !initialised_;
    initialised_ = initialised_ || (type == "init_ok" && reply_to == init_id_);
    if (first && initialised_) {
        hand_over_early();
    }
    return first && initialised_;
}

void StdioNode::hand_over_early() {
    if (!early_.empty()) {
        static_cast<void>(pipes_->write(std::exchange(early_, {})));
    }
}

bool StdioNode::may_have_cut(std::string_view line) {
    const bool part_of_a_message = line.starts_with('{') || line.ends_with('}');
    return part_of_a_message && std::exchange(interrupted_, false);
}

StdioNode::Delivery StdioNode::deliver(std::string_view bytes) {
    if (!pipes_) {
        return Delivery::no_receiver;
    }
    if (!initialised_ && looks_since_init_ < looks_before_peers) {
        if (early_.size() + bytes.size() > early_bytes_max) {
            return Delivery::unread;
        }
        early_ += bytes;
        return Delivery::done;
    }
    return pipes_->write(bytes) ? Delivery::done : Delivery::unread;
}

void StdioNode::output_ended() {
    output_ended_ = Clock::now();
}

maelstrom::NodeHabits StdioNode::habits(Time origin) const {
    std::error_code unreadable;
    maelstrom::NodeHabits habits{
        .came_back = init_id_ > 1,
        .left_nothing = std::filesystem::is_empty(data_directory_, unreadable) && !unreadable,
        .led = led_,
        .deaf_since = {}};
    if (serving() && !paused_ && Clock::now() - took_input_ >= deaf_after) {
        habits.deaf_since = took_input_.time_since_epoch() - origin;
    }
    return habits;
}

LogTail::OnLine StdioNode::scanner() {
    return [this](std::string_view line, bool whole) {
        if (show_log_) {
            constexpr std::size_t shown = std::size_t{64} << 10U;
            remark("{}: {}\n", names_.name(node_), line.substr(0, shown));
        }
        if (const auto claim =
                pattern_ != nullptr && whole ? pattern_->claim(line) : std::nullopt) {
            if (claim->term) {
                claims_.add(*claim->term);
            }
            const Reign reign{claim->term.value_or(0), Clock::now()};
            reign_ = std::max(reign_.value_or(reign), reign);
            led_ = true;
        }
    };
}

void StdioNode::finish() {
    if (pattern_ != nullptr) {
        log_.drain(scanner());
    }
}

bool StdioNode::look() {
    const std::size_t unread = pipes_ ? pipes_->unread() : 0;
    if (paused_ || unread == 0 || unread < unread_) {
        took_input_ = Clock::now();
    }
    unread_ = unread;
    if (pipes_ && !initialised_ && !paused_ && looks_since_init_ < looks_before_peers &&
        unread == 0 && ++looks_since_init_ == looks_before_peers) {
        hand_over_early();
    }
    if (reads_log()) {
        log_.poll(scanner());
    }
    if (!pipes_ || paused_ || !output_ended_ || Clock::now() - *output_ended_ < output_grace) {
        return false;
    }
    output_ended_.reset();
    return true;
}

}  // namespace squall::harness::process
