// on_mounted_disk DIRECTORY LOG PROGRAM ARGS...: runs the program with the directory served by
// squall-disk, as in a run with disk faults while none is active.
#include <cstdio>
#include <exception>

#include <boost/asio/io_context.hpp>

#include "harness/drivers/process/node/mounted_disk.hpp"

int main(int argc, char** argv) {
    namespace harness = squall::harness;
    if (argc < 4) {
        std::fputs("usage: on_mounted_disk DIRECTORY LOG PROGRAM ARGS...\n", stderr);
        return 64;
    }
    try {
        boost::asio::io_context io;
        const auto disk = harness::process::mount_disk(io, argv[1], 0, {.ordered_journal = true});
        harness::os::Command command{argv[3], {argv + 4, argv + argc}, argv[2]};
        disk->attach(command);
        const harness::os::Child child(io, command, [&io](int /*status*/) { io.stop(); });
        io.run();
        return child.status() == 0 ? 0 : 1;
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        return 3;
    }
}
