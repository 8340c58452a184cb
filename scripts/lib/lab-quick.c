// A preloaded library that speeds up programs in user-mode Linux. There a page fault costs 170 us and reading the clock 45 us,
// a hundred times as much as on hardware. That is half of an agent's start time and most of its idle CPU time. This library
// prefaults a JVM's memory when it is mapped, and interpolates the clock from the CPU's time stamp counter.
// FASTDP_LAB_NO_PREFAULT turns the prefaulting off, for programs whose resident memory is measured.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <link.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

#define LARGEST (32L << 20)

static int no_prefault;

// Enters the pages of a mapping that is not in use yet. That alone makes them known to the guest's kernel only: it tells the
// machine's one page at a time, at the next faults, or all at once when their protection changes.
static void enter(uintptr_t start, size_t length, int protection) {
    if (no_prefault) return;
    if (length > LARGEST) length = LARGEST;
    if (syscall(SYS_madvise, start, length, protection & PROT_WRITE ? MADV_POPULATE_WRITE : MADV_POPULATE_READ) != 0) return;
    syscall(SYS_mprotect, start, length, protection ^ PROT_EXEC);
    syscall(SYS_mprotect, start, length, protection);
}

void *mmap(void *at, size_t length, int protection, int flags, int file, off_t offset) {
    void *mapping = (void *)syscall(SYS_mmap, at, length, protection, flags, file, offset);
    if (mapping != MAP_FAILED && protection != PROT_NONE && !(flags & MAP_STACK)) enter((uintptr_t)mapping, length, protection);
    return mapping;
}
void *mmap64(void *at, size_t length, int protection, int flags, int file, off_t offset) __attribute__((alias("mmap")));

static int enter_segments(struct dl_phdr_info *library, size_t size, void *name) {
    (void)size;
    if (name != NULL && strcmp(library->dlpi_name, name) != 0) return 0;
    for (int i = 0; i < library->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &library->dlpi_phdr[i];
        if (segment->p_type != PT_LOAD || segment->p_flags & PF_W) continue;
        uintptr_t start = (library->dlpi_addr + segment->p_vaddr) & -4096UL;
        uintptr_t end = (library->dlpi_addr + segment->p_vaddr + segment->p_memsz + 4095) & -4096UL;
        syscall(SYS_madvise, start, end - start, MADV_POPULATE_READ);
        syscall(SYS_mprotect, start, end - start, PROT_READ | PROT_EXEC | PROT_WRITE);
        syscall(SYS_mprotect, start, end - start, PROT_READ | (segment->p_flags & PF_X ? PROT_EXEC : 0));
    }
    return name != NULL;
}

void *dlopen(const char *name, int flags) {
    static void *(*next)(const char *, int);
    if (next == NULL) next = (void *(*)(const char *, int))dlsym(RTLD_NEXT, "dlopen");
    void *library = next(name, flags);
    if (library != NULL && name != NULL && !no_prefault) dl_iterate_phdr(enter_segments, (void *)name);
    return library;
}

// A thread of the JVM that compiles asks for its own number at each step.
static __thread long thread_number;

static void forget_number(void) { thread_number = 0; }

__attribute__((constructor)) static void start(void) {
    // Other programs, above all those written in Go, map much memory that they never touch.
    no_prefault = getenv("FASTDP_LAB_NO_PREFAULT") != NULL || strcmp(program_invocation_short_name, "java") != 0;
    pthread_atfork(NULL, NULL, forget_number);
}

long syscall(long number, ...) {
    static long (*next)(long, ...);
    if (next == NULL) next = (long (*)(long, ...))dlsym(RTLD_NEXT, "syscall");
    if (number == SYS_gettid) return thread_number != 0 ? thread_number : (thread_number = next(number));
    va_list list;
    va_start(list, number);
    long word[6];
    for (int i = 0; i < 6; i++) word[i] = va_arg(list, long);
    va_end(list);
    return next(number, word[0], word[1], word[2], word[3], word[4], word[5]);
}

// The kernel's clock, asked a hundred times a second; the processor's counter tells what has passed since. Per thread.
static uint64_t asked(clockid_t clock) {
    struct timespec time;
    syscall(SYS_clock_gettime, clock, &time);
    return time.tv_sec * 1000000000ULL + time.tv_nsec;
}

int clock_gettime(clockid_t clock, struct timespec *time) {
    static double nanoseconds_per_count;
    static uint64_t first_count, first_time;
    static __thread struct {
        uint64_t count, time, latest;
    } clocks[2];
    if (clock != CLOCK_REALTIME && clock != CLOCK_MONOTONIC) return syscall(SYS_clock_gettime, clock, time);
    __typeof__(clocks[0]) *last = &clocks[clock];
    uint64_t count = __rdtsc();
    uint64_t passed = (uint64_t)((count - last->count) * nanoseconds_per_count);
    if (last->time == 0 || passed == 0 || passed > 10000000) {
        last->time = asked(clock);
        last->count = __rdtsc();
        passed = 0;
        // If another program had the processor in between, the two do not belong together.
        if (last->count - count > 1000000) {
            last->count = 0;
        } else if (clock == CLOCK_MONOTONIC && first_time == 0) {
            first_count = last->count;
            first_time = last->time;
        } else if (clock == CLOCK_MONOTONIC && last->time - first_time > 50000000) {
            nanoseconds_per_count = (double)(last->time - first_time) / (last->count - first_count);
        }
    }
    uint64_t now = last->time + passed;
    if (clock == CLOCK_MONOTONIC && now < last->latest) now = last->latest;
    last->latest = now;
    time->tv_sec = now / 1000000000;
    time->tv_nsec = now % 1000000000;
    return 0;
}
