// A preloaded library that delays each sync, and each read of a RocksDB table or a PostgreSQL relation. Concurrent
// calls wait concurrently, as on a device with a deep queue. See SlowDisk.java, which compiles and controls it.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

// The content of the file that SLOW_DISK names. All processes share it.
static volatile struct {
    int64_t sync_micros;
    int64_t read_micros;
    int64_t reads;
} *disk;

__attribute__((constructor)) static void attach(void) {
    const char *file = getenv("SLOW_DISK");
    int fd = file ? open(file, O_RDWR) : -1;
    if (fd >= 0) {
        void *mapped = mmap(NULL, sizeof *disk, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        disk = mapped == MAP_FAILED ? NULL : mapped;
        close(fd);
    }
}

// Sleeps in slices, so that a stall ends as soon as its delay is lowered.
static void delay(volatile int64_t *micros) {
    const int64_t slice_max = 10000;
    for (int64_t slept = 0, left; (left = *micros - slept) > 0; slept += slice_max) {
        struct timespec slice = {0, 1000 * (left < slice_max ? left : slice_max)};
        while (nanosleep(&slice, &slice) != 0 && errno == EINTR) {
        }
    }
}

static void before_sync(int fd) {
    (void) fd;
    delay(&disk->sync_micros);
}

static void before_read(int fd) {
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path - 1);
    path[length < 0 ? 0 : length] = 0;
    if (strstr(path, ".sst") || strstr(path, "/data/base/")) {
        __sync_fetch_and_add(&disk->reads, 1);
        delay(&disk->read_micros);
    }
}

#define WRAP(hook, result, name, parameters, arguments) \
    result name parameters {                            \
        static result(*real) parameters;                \
        if (!real) real = dlsym(RTLD_NEXT, #name);      \
        if (disk) hook(fd);                             \
        return real arguments;                          \
    }

WRAP(before_sync, int, fsync, (int fd), (fd))
WRAP(before_sync, int, fdatasync, (int fd), (fd))
WRAP(before_read, ssize_t, pread, (int fd, void *to, size_t n, off_t at), (fd, to, n, at))
WRAP(before_read, ssize_t, pread64, (int fd, void *to, size_t n, off64_t at), (fd, to, n, at))
WRAP(before_read, ssize_t, preadv, (int fd, const struct iovec *to, int n, off_t at), (fd, to, n, at))
