#include "harness/drivers/process/node/preloaded_disk.hpp"

#include <algorithm>
#include <sys/syscall.h>
#include <utility>

#include "harness/drivers/process/disk_shim/undo_record.hpp"
#include "harness/drivers/process/node/preload.hpp"
#include "harness/drivers/process/node/unsynced_data.hpp"

namespace squall::harness::process {

// The library compares the paths with those that the kernel reports, which contain no links. Rings
// for asynchronous I/O count as syncs, because their requests cannot be observed.
PreloadedDisk::PreloadedDisk(const std::string& directory,
                             std::string library,
                             bool ordered_journal)
    : data_(std::filesystem::canonical(directory) / "data"),
      lists_(std::filesystem::canonical(directory) / "unsynced"),
      library_(std::move(library)),
      ordered_journal_(ordered_journal),
      watcher_({SYS_fsync, SYS_fdatasync, SYS_sync, SYS_syncfs, SYS_io_uring_setup, SYS_io_setup},
               disk_shim::own_call,
               [this] { unseen_sync_ = true; }) {}

void PreloadedDisk::attach(os::Command& command) {
    if (!std::exchange(lists_current_, true)) {
        reset_undo_lists(data_, lists_);
    }
    serves_since_.reset();
    command.environment[disk_shim::folder_variable] = data_;
    command.environment[disk_shim::lists_variable] = lists_;
    preload(command.environment, library_);
    command.before_exec = [this] {
        watcher_.attach();
        return true;
    };
}

bool PreloadedDisk::written_since_startup() const {
    return serves_since_ &&
           std::ranges::any_of(
               std::filesystem::recursive_directory_iterator(data_), [this](const auto& entry) {
                   return entry.is_regular_file() && entry.last_write_time() > *serves_since_;
               });
}

DiskResponse PreloadedDisk::ask(const volume::Request& request) {
    DiskResponse response;
    if (request.command == volume::Command::node_serves) {
        serves_since_ = std::filesystem::file_time_type::clock::now();
    } else if (request.command == volume::Command::sync_all) {
        reset_undo_lists(data_, lists_);
    } else if (request.command == volume::Command::eject) {
        lists_current_ = false;
    } else if (request.command == volume::Command::cut_power && lists_current_) {
        in_use_ = in_use_ || written_since_startup();
        volume::LossReport report = lose_unsynced(
            data_, lists_, request.bits, unseen_sync_.exchange(false), ordered_journal_);
        response.counters.bytes_lost = static_cast<std::int64_t>(report.bytes);
        response.files = std::move(report.files);
    }
    response.in_use = in_use_;
    return response;
}

}  // namespace squall::harness::process
