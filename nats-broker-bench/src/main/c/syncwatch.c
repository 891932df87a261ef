// syncwatch: a library that is preloaded into a server, and watches its disk calls.
//
// It counts syncs in the file SYNC_COUNT (8 bytes), and makes each take SYNC_DELAY_US longer. For each slow sync, positioned read or write,
// or unlink, it prints "syncwatch|start|duration|call|thread|path" on standard error, in nanoseconds.
// Go calls the kernel without the C library, so this does nothing to nats-server.
//
// build: cc -O2 -shared -fPIC -o syncwatch syncwatch.c
#include "common.h"
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>

enum { SLOW_NANOS = 8000000 };

static uint64_t *syncCount;
static long delayMicros;

__attribute__((constructor)) static void readEnvironment(void) {
    const char *delay = getenv("SYNC_DELAY_US"), *countFile = getenv("SYNC_COUNT");
    if (delay) delayMicros = atol(delay);
    int fd = countFile ? open(countFile, O_RDWR) : -1;
    if (fd < 0) return;
    void *shared = mmap(NULL, sizeof *syncCount, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    if (shared != MAP_FAILED) syncCount = shared;
    close(fd);
}

// Returns the result of the call, and keeps its errno. Without a path, it names the file of the descriptor.
static long reportIfSlow(const char *call, int fd, const char *path, uint64_t start, long result) {
    uint64_t took = now() - start;
    if (took < SLOW_NANOS) return result;
    int error = errno;
    char link[32], file[512] = "", thread[17] = "";
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    if (!path) path = readlink(link, file, sizeof file - 1) > 0 ? file : "?";
    prctl(PR_GET_NAME, thread);
    dprintf(STDERR_FILENO, "syncwatch|%lu|%lu|%s|%s|%s\n", start, took, call, thread, path);
    errno = error;
    return result;
}

static int syncWith(long call, int fd) {
    if (syncCount) __atomic_fetch_add(syncCount, 1, __ATOMIC_RELAXED);
    if (delayMicros) usleep(delayMicros);
    uint64_t start = now();
    return reportIfSlow("sync", fd, NULL, start, syscall(call, fd));
}

int fsync(int fd) { return syncWith(SYS_fsync, fd); }

int fdatasync(int fd) { return syncWith(SYS_fdatasync, fd); }

ssize_t pwrite64(int fd, const void *bytes, size_t n, off64_t at) {
    uint64_t start = now();
    return reportIfSlow("write", fd, NULL, start, syscall(SYS_pwrite64, fd, bytes, n, at));
}

ssize_t pread64(int fd, void *bytes, size_t n, off64_t at) {
    uint64_t start = now();
    return reportIfSlow("read", fd, NULL, start, syscall(SYS_pread64, fd, bytes, n, at));
}

int unlink(const char *path) {
    uint64_t start = now();
    return reportIfSlow("unlink", -1, path, start, syscall(SYS_unlinkat, AT_FDCWD, path, 0));
}
