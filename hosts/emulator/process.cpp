// The process and its machine: exit and exec, identity, entropy and limits. The machine has two
// processors in every run.
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <unistd.h>
#include <vector>

#include "harness/support/program_kind.hpp"
#include "hosts/emulator/calls.hpp"
#include "hosts/emulator/entry.hpp"
#include "hosts/emulator/files.hpp"
#include "hosts/emulator/scheduler.hpp"
#include "hosts/emulator/stack.hpp"

namespace squall::emulator {

namespace {

std::string read_real_file(const std::string& path, std::size_t offset, std::size_t size) {
    std::string bytes(size, '\0');
    const long file = kernel(SYS_open, path.c_str(), O_RDONLY);
    bytes.resize(static_cast<std::size_t>(
        std::max(kernel(SYS_pread64, file, bytes.data(), size, offset), 0L)));
    kernel(SYS_close, file);
    return bytes;
}

/// Wrappers such as `env` and `sh -c 'exec ...'` replace themselves before they do anything else.
/// The new program then begins the same incarnation again.
long replace_program(const char* path, char** arguments, char** environment) {
    if (const long error = kernel(SYS_access, path, X_OK); error != 0) {
        return error;
    }

    struct stat file {};

    kernel(SYS_stat, path, &file);
    const std::string_view obstacle = (file.st_mode & (S_ISUID | S_ISGID)) != 0
                                          ? "set-user-ID"
                                          : harness::obstacle_in(path, read_real_file);
    if (!obstacle.empty()) {
        reach_limit("started " + std::string(path) + ", which is " + std::string(obstacle),
                    "test real processes with squall run");
    }
    const long input = has_initial_descriptors() ? prepare_handover() : -1;
    if (input < 0) {
        unsupported("after it had waited, written or redirected something");
    }
    std::vector<std::string> entries{std::string(handover_variable) + std::to_string(input),
                                     std::string(directory_variable) + tree_working_directory(),
                                     std::string("LD_PRELOAD=") + library_path()};
    for (; environment != nullptr && *environment != nullptr; ++environment) {
        const std::string_view entry = *environment;
        if (entry.starts_with("LD_PRELOAD=")) {
            entries[2] += entry.find(library_path()) == entry.find('=') + 1
                              ? entry.substr(std::min(entries[2].size(), entry.size()))
                              : ":" + std::string(entry.substr(entry.find('=') + 1));
        } else if (!entry.starts_with("SQUALL_EMULATOR_")) {
            entries.emplace_back(entry);
        }
    }
    std::vector<const char*> pointers(entries.size() + 1);
    std::ranges::transform(entries, pointers.begin(), &std::string::c_str);
    set_inherited_traps(false);
    const long error = kernel(SYS_execve, path, arguments, pointers.data());
    set_inherited_traps(true);
    kernel(SYS_close, input);
    return error;
}

long exit_process(int status) {
    const int code = status & 0xff;
    end_program("exit code " + std::to_string(code), code, code == 0 ? "" : format_stack());
}

long describe_machine(utsname* into) {
    kernel(SYS_uname, into);
    const std::string name = incarnation().name + '\0';
    name.copy(into->nodename, sizeof(into->nodename));
    return 0;
}

long control_process(int option, char* name) {
    if (option == PR_GET_NAME) {
        std::strcpy(name, "thread");  // NOLINT(clang-analyzer-security.insecureAPI.strcpy)
    } else if (option == PR_CAPBSET_READ || option == PR_CAP_AMBIENT ||
               option == PR_GET_SECUREBITS || option == PR_GET_NO_NEW_PRIVS) {
        return -EINVAL;  // As in a kernel without them. libcap-ng probes these when it is loaded.
    } else if (option != PR_SET_NAME && option != PR_SET_PDEATHSIG && option != PR_SET_DUMPABLE &&
               option != PR_SET_VMA && option != PR_SET_TIMERSLACK &&
               option != PR_SET_THP_DISABLE) {
        unsupported("with the option " + std::to_string(option));
    }
    return 0;
}

/// The real limits differ between users, and changing them would bind the emulator.
long resource_limit(int /*process*/, int resource, const rlimit* /*wanted*/, rlimit* into) {
    if (into != nullptr) {
        const rlim_t limit = resource == RLIMIT_NOFILE  ? 65'536
                             : resource == RLIMIT_STACK ? 8U << 20U
                                                        : RLIM_INFINITY;
        *into = {limit, limit};
    }
    return 0;
}

}  // namespace

void add_process_calls() {
    on(SYS_exit_group, exit_process);
    on(SYS_execve, replace_program);
    on(SYS_uname, describe_machine);
    on(SYS_prctl, control_process);
    on(SYS_prlimit64, resource_limit);
    on(SYS_getrandom, [](char* into, std::size_t size) {
        fill_random({into, size});
        return static_cast<long>(size);
    });
    on(SYS_sched_getaffinity,
       [](int /*thread*/, std::size_t /*size*/, std::uint64_t* mask) -> long {
           *mask = 0b11;
           return sizeof(*mask);
       });
    on(SYS_sysinfo, [](struct sysinfo* into) {
        *into = {};
        into->uptime = now() / second;
        into->totalram = into->freeram = std::uint64_t{8} << 30U;
        into->mem_unit = 1;
        return 0L;
    });
    for (const long number : {SYS_fork, SYS_vfork}) {
        on(number, []() -> long { unsupported("to start a child process"); });
    }
    always_return<process_id>({SYS_getpid, SYS_getpgrp, SYS_getpgid, SYS_getsid, SYS_setsid});
    always_return<1>({SYS_getppid});
    // Some programs mix these into their seeds, and a plan must repeat for every user.
    always_return<user_id>({SYS_getuid, SYS_geteuid, SYS_getgid, SYS_getegid});
    always_return<0>({SYS_getgroups});
    for (const long number : {SYS_getresuid, SYS_getresgid}) {
        on(number, [](int* real, int* effective, int* saved) {
            *real = *effective = *saved = user_id;
            return 0L;
        });
    }
    kernel(SYS_umask, S_IWGRP | S_IWOTH);
    always_return<-ECHILD>({SYS_wait4, SYS_waitid});
    // Priorities, placement and locked memory change nothing that a program can observe here.
    always_return<0>({SYS_sched_setaffinity,
                      SYS_sched_setscheduler,
                      SYS_sched_getscheduler,
                      SYS_setpriority,
                      SYS_ioprio_set,
                      SYS_mlock,
                      SYS_munlock,
                      SYS_mlockall,
                      SYS_munlockall,
                      SYS_membarrier});
    on(SYS_sched_getparam, [](int /*thread*/, int* priority) -> long { return *priority = 0; });
    always_return<20>({SYS_getpriority});
    // Kernels may lack these, so programs that try them continue without.
    always_return<-ENOSYS>(
        {SYS_perf_event_open, SYS_get_mempolicy, SYS_set_mempolicy, SYS_mbind, SYS_getcpu});
    pass_to_kernel({SYS_brk,
                    SYS_munmap,
                    SYS_madvise,
                    SYS_umask,
                    SYS_sched_get_priority_min,
                    SYS_sched_get_priority_max});
}

}  // namespace squall::emulator

/// The C library's version ignores $TMPDIR, and /tmp lies outside the node's tree.
extern "C" [[gnu::visibility("default")]] FILE* tmpfile() {
    const char* directory = std::getenv("TMPDIR");  // NOLINT(concurrency-mt-unsafe)
    std::string path = std::string(directory == nullptr ? P_tmpdir : directory) + "/tmpfXXXXXX";
    const int descriptor = mkstemp(path.data());
    return descriptor < 0 || unlink(path.c_str()) != 0 ? nullptr : fdopen(descriptor, "w+");
}

extern "C" [[gnu::visibility("default")]] FILE* tmpfile64() {
    return tmpfile();
}
