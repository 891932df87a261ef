// Latencies, and the CPU time and memory of the servers.
#pragma once
#include "common.h"
#include <glob.h>

// latency histogram: 64 sub-buckets per power of two, nanoseconds
static uint64_t hist[64 * 64];
static uint64_t histCount;

static void record(uint64_t ns) {
    int msb = 63 - __builtin_clzll(ns | 1), shift = msb > 6 ? msb - 6 : 0;
    hist[(shift << 6) + (ns >> shift & 63)]++;
    histCount++;
}

static double percentile(double p) {
    uint64_t want = (uint64_t)(histCount * p), seen = 0;
    for (int i = 0; i < 64 * 64; i++) {
        seen += hist[i];
        if (seen > want) {
            int shift = i >> 6;
            uint64_t low = i & 63;
            if (shift) low |= 64;
            return (double)(low << shift) / 1000.0;
        }
    }
    return 0;
}

static uint64_t cpuOfOne(int pid) { // nanoseconds of user+system time
    clockid_t clock;
    struct timespec t;
    if (clock_getcpuclockid(pid, &clock) || clock_gettime(clock, &t)) return 0;
    return (uint64_t)t.tv_sec * 1000000000ull + t.tv_nsec;
}

// The threads of JIT compilers whose time is left out. One that has ended keeps its last time.
enum { MAX_COMPILERS = 256 };
static struct {
    char *task, nanos[32];
} compilers[MAX_COMPILERS];
static int compilerCount;

static int readOfTask(const char *task, const char *file, char *line, int room) {
    char path[96];
    snprintf(path, sizeof path, "%s/%s", task, file);
    FILE *f = fopen(path, "r");
    int found = f && fgets(line, room, f);
    if (f) fclose(f);
    return found;
}

static void leaveOutCompilers(int pid) {
    char pattern[64], name[32];
    glob_t tasks;
    snprintf(pattern, sizeof pattern, "/proc/%d/task/*", pid);
    if (glob(pattern, 0, NULL, &tasks)) return;
    for (char **task = tasks.gl_pathv; *task && compilerCount < MAX_COMPILERS; task++)
        if (readOfTask(*task, "comm", name, sizeof name) && strstr(name, "CompilerThre")) compilers[compilerCount++].task = strdup(*task);
    globfree(&tasks);
}

static uint64_t compilerCpu(void) {
    uint64_t sum = 0;
    for (int i = 0; i < compilerCount; i++) {
        readOfTask(compilers[i].task, "schedstat", compilers[i].nanos, sizeof compilers[i].nanos);
        sum += strtoull(compilers[i].nanos, NULL, 10);
    }
    return sum;
}

static uint64_t serverCpu(void) {
    uint64_t sum = 0;
    for (int i = 0; i < serverCount; i++) sum += cpuOfOne(serverPids[i]);
    return sum - compilerCpu();
}

static long rssOfOne(int pid) { // KiB
    char path[64], line[256];
    snprintf(path, sizeof path, "/proc/%d/status", pid);
    FILE *f = fopen(path, "r");
    if (!f) return 0;
    long kb = 0;
    while (fgets(line, sizeof line, f))
        if (sscanf(line, "VmRSS: %ld", &kb) == 1) break;
    fclose(f);
    return kb;
}

static long serverRss(void) {
    long sum = 0;
    for (int i = 0; i < serverCount; i++) sum += rssOfOne(serverPids[i]);
    return sum;
}
