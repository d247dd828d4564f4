// The table of emulated system calls, and the way to the real ones. Each module adds its calls with
// the types of their arguments. A result is the kernel's: a value, or a negated error number.
#pragma once

#include <array>
#include <bit>
#include <cerrno>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <sys/syscall.h>
#include <type_traits>
#include <utility>

#include <ucontext.h>

extern "C" long squall_kernel(long number, long a, long b, long c, long d, long e, long f);

namespace squall::emulator {

using Arguments = std::array<long, 6>;

template <typename To, typename From>
[[nodiscard]] To word_cast(From value) {
    if constexpr (std::is_null_pointer_v<From>) {
        return To{};
    } else if constexpr (std::is_pointer_v<To> || std::is_pointer_v<From>) {
        return std::bit_cast<To>(value);
    } else {
        return static_cast<To>(value);
    }
}

/// Makes a real system call. It leaves `errno` alone, which belongs to the program.
template <typename... Types>
long kernel(long number, Types... values) {
    const Arguments all{word_cast<long>(values)...};
    return squall_kernel(number, all[0], all[1], all[2], all[3], all[4], all[5]);
}

struct Handler {
    long (*adapter)(void (*)(), const Arguments&) = nullptr;
    void (*function)() = nullptr;
};

void add_handler(long number, Handler handler);

template <typename... Types>
void on(long number, long (*function)(Types...)) {
    const auto adapter = [](void (*erased)(), const Arguments& arguments) {
        return [&]<std::size_t... Index>(std::index_sequence<Index...>) {
            return std::bit_cast<long (*)(Types...)>(erased)(word_cast<Types>(arguments[Index])...);
        }(std::index_sequence_for<Types...>());
    };
    add_handler(number, {adapter, std::bit_cast<void (*)()>(function)});
}

/// The lambda must return `long`.
template <typename Lambda>
    requires std::is_class_v<Lambda>
void on(long number, Lambda lambda) {
    on(number, +lambda);
}

/// These calls affect only the process itself, and give the same result in every run.
void pass_to_kernel(std::initializer_list<long> numbers);

template <long Result>
void always_return(std::initializer_list<long> numbers) {
    for (const long number : numbers) {
        on(number, [] { return Result; });
    }
}

/// Emulates a call, or ends the run if nothing handles it. `registers` are those of a trapped call.
long emulate(long number, const Arguments& arguments, const greg_t* registers = nullptr);

/// Returns the registers of the current call, or null if it came through a function.
[[nodiscard]] const greg_t* trapped_registers();

/// Ends the run as unknown. `what` completes "the program ...".
[[noreturn]] void reach_limit(const std::string& what, std::string_view remedy);

/// The same for the current call. `detail` completes "the program called openat ...".
[[noreturn]] void unsupported(const std::string& detail);

/// Calls `unsupported` unless all flags are known.
void require_flags(long flags, long known);

/// Reports a broken invariant of the emulator as a limit, so that it is never taken for a finding.
inline void ensure(bool invariant, const char* what) {
    if (!invariant) {
        reach_limit(std::string("broke an invariant of the simulator (") + what + ")",
                    "report this as a bug of Squall");
    }
}

void add_descriptor_calls();
void add_file_calls();
void add_path_calls();
void add_process_calls();
void add_signal_calls();
void add_socket_calls();
void add_thread_calls();
void add_time_calls();
void add_waiting_calls();

}  // namespace squall::emulator
