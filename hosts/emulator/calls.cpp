#include "hosts/emulator/calls.hpp"

#include "hosts/emulator/channel.hpp"
#include "hosts/emulator/copies.hpp"
#include "hosts/emulator/json.hpp"
#include "hosts/emulator/scheduler.hpp"
#include "hosts/emulator/stack.hpp"

namespace squall::emulator {

namespace {

constexpr std::size_t calls_max = 512;

struct Entry {
    Handler handler;
    bool passes = false;
};

std::array<Entry, calls_max> table;
long current_call = -1;
const greg_t* current_registers = nullptr;

std::string name_of(long number) {
    // The build takes the names from the kernel's header.
    switch (number) {
#include "call_names.inc"
        default:
            return "system call " + std::to_string(number);
    }
}

}  // namespace

void add_handler(long number, Handler handler) {
    table.at(static_cast<std::size_t>(number)).handler = handler;
}

void pass_to_kernel(std::initializer_list<long> numbers) {
    for (const long number : numbers) {
        table.at(static_cast<std::size_t>(number)).passes = true;
    }
}

long emulate(long number, const Arguments& arguments, const greg_t* registers) {
    const auto index = static_cast<std::size_t>(number);
    const Entry entry = index < calls_max ? table[index] : Entry();
    if (entry.passes) {
        const auto& [a, b, c, d, e, f] = arguments;
        return squall_kernel(number, a, b, c, d, e, f);
    }
    admit_to_original(number, arguments);
    // An allocator that maps memory may hold a lock that makes no call when it is contended.
    if (number != SYS_mmap && number != SYS_mprotect) {
        scheduling_point();
    }
    while (true) {
        current_call = number;
        current_registers = registers;
        if (entry.handler.adapter == nullptr) {
            unsupported("");
        }
        begin_call(number, arguments);
        if (long result = entry.handler.adapter(entry.handler.function, arguments);
            finish_call(number, result)) {
            return result;
        }
    }
}

const greg_t* trapped_registers() {
    return current_registers;
}

void reach_limit(const std::string& what, std::string_view remedy) {
    end_at_limit(what, remedy, format_stack());
}

void unsupported(const std::string& detail) {
    reach_limit("called " + name_of(current_call) + (detail.empty() ? "" : " ") + detail +
                    ", which is not simulated",
                "avoid that call, or test real processes with squall run");
}

void require_flags(long flags, long known) {
    if ((flags & ~known) != 0) {
        unsupported("with the flags " + to_hex(static_cast<std::uint64_t>(flags & ~known)));
    }
}

}  // namespace squall::emulator
