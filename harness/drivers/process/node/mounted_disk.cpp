#include "harness/drivers/process/node/mounted_disk.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fcntl.h>
#include <filesystem>
#include <mutex>
#include <poll.h>
#include <sched.h>
#include <string_view>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <utility>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <fmt/format.h>

#include "harness/drivers/process/node/preload.hpp"
#include "harness/drivers/process/volume/file_io.hpp"
#include "harness/support/failure.hpp"
#include "harness/support/os/files.hpp"
#include "harness/support/os/sync_watcher.hpp"
#include "harness/support/os/tool.hpp"
#include "history/visible_text.hpp"

namespace squall::harness::process {
namespace {

constexpr std::chrono::seconds disk_server_patience{30};

/// Takes the output of a process without leaving a file.
class MemoryLog {
  public:
    [[nodiscard]] std::string path() const { return volume::path_through_proc(file_.number()); }

    [[nodiscard]] std::string first_line() const {
        const std::string text = os::content_of(path());
        return history::visible_line(text.substr(0, text.find('\n')));
    }

  private:
    os::Descriptor file_{::memfd_create("log", MFD_CLOEXEC)};
};

struct FuseAccess {
    std::string way;  ///< The first argument of squall-disk. Empty if no mount worked.
    std::string obstacle;
};

std::string& expected_mount_place() {
    static std::string directory;
    return directory;
}

/// Returns the nearest existing directory at or above that place, or nothing unless it is writable.
std::string trial_mount_parent() {
    std::error_code ignored;
    std::filesystem::path path = std::filesystem::absolute(expected_mount_place(), ignored);
    while (path.has_relative_path() && !std::filesystem::is_directory(path, ignored)) {
        path = path.parent_path();
    }
    return ::access(path.c_str(), W_OK | X_OK) == 0 ? path.string() : "";
}

std::string refused_mount_text(const std::string& place, const std::string& reason) {
    return fmt::format(
        "mounting fails in {} ({}); keep the run in another place, such as the temporary directory "
        "(--out)",
        place,
        reason);
}

/// Returns why it failed, or nothing. An empty `parent` stands for the temporary directory.
std::optional<std::string> try_mount(const std::string& way, const std::string& parent) {
    const MemoryLog log;
    std::vector<std::string> words{own_library("squall-disk"), way, "probe"};
    if (!parent.empty()) {
        words.push_back(parent);
    }
    const bool mounted =
        os::run_tool({.words = words, .log = log.path(), .limit = disk_server_patience}).code == 0;
    return mounted ? std::nullopt : std::optional(log.first_line());
}

FuseAccess probe_fuse() {
    const char* variable = std::getenv("SQUALL_FUSE");
    const std::string_view setting = variable == nullptr ? "" : variable;
    if (setting == "off") {
        return {"", "SQUALL_FUSE is off"};
    }
    if (!setting.empty() && setting != "fusermount") {
        throw UsageError("SQUALL_FUSE: must be off or fusermount, or not be set");
    }
    if (!std::filesystem::exists(own_library("squall-disk"))) {
        return {"",
                "squall-disk was not built (install libfuse3-dev, and configure the build again)"};
    }
    std::signal(SIGCHLD, SIG_DFL);  // An ignored signal would discard the exit status.
    const std::string parent = trial_mount_parent();
    std::string reasons;
    for (const std::string way : {"namespace", "fusermount"}) {
        if (!setting.empty() && setting != way) {
            continue;
        }
        const std::optional<std::string> reason = try_mount(way, parent);
        if (!reason) {
            return {way, ""};
        }
        if (way == "fusermount" && !parent.empty() && !try_mount(way, "")) {
            return {way, refused_mount_text(parent, *reason)};
        }
        if (*reason != reasons) {
            reasons += (reasons.empty() ? "" : "; ") + *reason;
        }
    }
    return {"", fmt::format("mounting fails here ({})", reasons)};
}

const FuseAccess& fuse_access() {
    static const FuseAccess access = probe_fuse();
    return access;
}

std::array<int, 2> packet_sockets() {
    std::array<int, 2> ends{};
    volume::checked(::socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends.data()),
                    "socketpair");
    return ends;
}

class MountedDisk final : public NodeDisk {
  public:
    MountedDisk(boost::asio::io_context& io,
                const std::string& directory,
                std::uint64_t seed,
                disk::Rules rules)
        : directory_(directory),
          events_(io),
          watcher_({SYS_sync, SYS_syncfs}, 0, [this] { try_to(volume::Command::sync_all); }) {
        const std::array<int, 2> ends = packet_sockets();
        socket_ = os::Descriptor(ends[0]);
        const os::Descriptor servers_end(ends[1]);
        const std::array<int, 2> event_ends = packet_sockets();
        const os::Descriptor servers_events(event_ends[1]);
        events_.assign(event_ends[0]);
        server_ = std::make_unique<os::Child>(
            io,
            os::Command{.program = own_library("squall-disk"),
                        .arguments = {fuse_access().way,
                                      "serve",
                                      directory,
                                      std::to_string(seed),
                                      rules.strict_names ? "strict" : "ext4",
                                      rules.ordered_journal ? "ordered" : "unordered"},
                        .log_file = log_.path(),
                        .input = servers_end.number(),
                        .output = servers_events.number()},
            [this](int /*status*/) { fail(); });
    }

    /// A mount through fusermount3 would outlive the server.
    ~MountedDisk() override { try_to(volume::Command::eject); }

    /// The server responds only after it has mounted the directory.
    void await_mount() {
        try {
            ask({});
        } catch (const Failure&) {
            if (log_.first_line().empty()) {
                throw;
            }
            throw MissingCapability(refused_mount_text(directory_, log_.first_line()));
        }
    }

    void attach(os::Command& command) override {
        ask({.command = volume::Command::start_node});
        if (fuse_access().way == "namespace" && mounts_.number() < 0) {
            open_namespaces();
        }
        command.before_exec = [this] {
            const bool entered = mounts_.number() < 0 || enter_namespaces();
            watcher_.attach();
            return entered;
        };
    }

    DiskResponse ask(const volume::Request& request) override {
        const std::scoped_lock lock(mutex_);
        if (::send(socket_.number(), &request, sizeof(request), MSG_NOSIGNAL) < 0) {
            fail();
        }
        DiskResponse response{receive<volume::Response>()};
        for (std::uint32_t i = 0; i < response.losses; ++i) {
            const auto packet = receive<volume::LossPacket>();
            response.files.push_back(
                {0,
                 packet.file.data(),
                 packet.kind.data(),
                 {packet.ranges.begin(), packet.ranges.begin() + packet.range_count}});
        }
        return response;
    }

    void watch_calls(const OnFired& on_fired) override {
        ask({.command = volume::Command::watch_calls});
        await_fired(on_fired);
    }

    [[nodiscard]] bool may_miss_syncs() const override { return watcher_.blind(); }

    [[nodiscard]] std::optional<pid_t> server() const override { return server_->id(); }

  private:
    void await_fired(const OnFired& on_fired) {
        events_.async_read_some(
            boost::asio::buffer(&fired_, sizeof(fired_)),
            [this, on_fired](const boost::system::error_code& error, std::size_t /*size*/) {
                if (!error) {
                    on_fired(fired_);
                    await_fired(on_fired);
                }
            });
    }

    /// The exit of a failed server makes the run void, so nothing is lost here.
    void try_to(volume::Command command) noexcept {
        try {
            ask({.command = command});
        } catch (const std::exception&) {
            return;
        }
    }

    /// Later requests fail at once, so that no late response is mistaken for theirs.
    [[noreturn]] void fail() const {
        ::shutdown(socket_.number(), SHUT_RDWR);
        const std::string reason = log_.first_line();
        throw Failure(
            fmt::format("squall-disk, the file system under {}, {}",
                        directory_,
                        reason.empty() ? "has ended or does not respond" : "failed: " + reason));
    }

    template <typename Packet>
    Packet receive() {
        pollfd source{socket_.number(), POLLIN, 0};
        while (::poll(&source, 1, std::chrono::milliseconds(disk_server_patience).count()) < 0 &&
               errno == EINTR) {
        }
        Packet packet;
        if (::recv(socket_.number(), &packet, sizeof(packet), MSG_DONTWAIT) != sizeof(packet)) {
            fail();
        }
        return packet;
    }

    void open_namespaces() {
        const std::string process = fmt::format("/proc/{}/", server_->id());
        const auto open = [&process](const char* name, int flags) {
            return os::Descriptor(
                volume::checked(::open((process + name).c_str(), flags | O_CLOEXEC), name));
        };
        if (!std::filesystem::equivalent(process + "ns/user", "/proc/self/ns/user")) {
            users_ = open("ns/user", O_RDONLY);
        }
        root_ = open("root", O_PATH);
        working_directory_ = open("cwd", O_PATH);
        mounts_ = open("ns/mnt", O_RDONLY);
    }

    /// Entering a mount namespace resets the root and the working directory.
    [[nodiscard]] bool enter_namespaces() const {
        return (users_.number() < 0 || ::setns(users_.number(), CLONE_NEWUSER) == 0) &&
               ::setns(mounts_.number(), CLONE_NEWNS) == 0 && ::fchdir(root_.number()) == 0 &&
               ::chroot(".") == 0 && ::fchdir(working_directory_.number()) == 0;
    }

    const std::string directory_;
    boost::asio::posix::stream_descriptor events_;
    volume::FiredPacket fired_;
    MemoryLog log_;
    std::mutex mutex_;  ///< The watcher's thread makes requests too.
    os::Descriptor socket_;
    std::unique_ptr<os::Child> server_;
    os::Descriptor users_;
    os::Descriptor mounts_;
    os::Descriptor root_;
    os::Descriptor working_directory_;
    os::SyncWatcher watcher_;
};

}  // namespace

void expect_mounts_below(std::string directory) {
    expected_mount_place() = std::move(directory);
}

bool machine_has_fuse() {
    return !fuse_access().way.empty();
}

const std::string& obstacle_to_fuse() {
    return fuse_access().obstacle;
}

std::unique_ptr<NodeDisk> mount_disk(boost::asio::io_context& io,
                                     const std::string& directory,
                                     std::uint64_t seed,
                                     disk::Rules rules) {
    if (!machine_has_fuse()) {
        throw MissingCapability(obstacle_to_fuse());
    }
    auto disk = std::make_unique<MountedDisk>(io, directory, seed, rules);
    disk->await_mount();
    return disk;
}

}  // namespace squall::harness::process
