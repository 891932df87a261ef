// Latencies, and the CPU time and memory of the servers.
#pragma once
#include "common.h"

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
    char path[64], buf[1024];
    snprintf(path, sizeof path, "/proc/%d/stat", pid);
    FILE *f = fopen(path, "r");
    if (!f) return 0;
    size_t n = fread(buf, 1, sizeof buf - 1, f);
    fclose(f);
    buf[n] = 0;
    char *p = strrchr(buf, ')');
    if (!p) return 0;
    unsigned long u = 0, s = 0;
    sscanf(p + 2, "%*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %lu %lu", &u, &s);
    return (uint64_t)(u + s) * (1000000000ull / sysconf(_SC_CLK_TCK));
}

static uint64_t serverCpu(void) {
    uint64_t sum = 0;
    for (int i = 0; i < serverCount; i++) sum += cpuOfOne(serverPids[i]);
    return sum;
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
