// The options and the state of a run of a load generator.
#pragma once
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

typedef struct Conn Conn;

// What stands between a connection and its socket. Both functions return what the system calls would.
typedef struct {
    ssize_t (*read)(Conn *, char *bytes, size_t n);
    ssize_t (*write)(Conn *, const char *bytes, size_t n);
} Layer;

struct Conn {
    int fd;
    const Layer *layer; // NULL: none
    void *layerState;
    int mayClose, closed; // without mayClose, a close ends the program
    char *in;
    size_t inLen, inCap;
    char *out;
    size_t outLen, outOff, outCap;
    size_t skip; // payload bytes still to skip
    long sent, received;
    int inflight;
    uint64_t stamp; // send time of the one request in flight (window 1)
    void (*onMsg)(Conn *, const char *line, size_t lineLen, const char *payload, size_t len);
    int needPayload; // 1: onMsg wants the whole payload in memory
    int wantWrite, pong;
};

static const char *mode, *subject = "bench.x", *stream = "BENCH", *storage = "file", *user, *pass, *host = "127.0.0.1";
static int port = 4222, subport = 0, size = 128, pubs = 1, subs = 1, window = 256, batch = 256, replicas = 1, subjects = 1, dedupe = 0;
static int serverPids[16], serverCount;
static long msgs = 1000000;
static double maxSeconds = 120;
static int ep;
static Conn *conns[200000];
static int connCount;
static long totalReceived, errors;
static char firstError[256];

static uint64_t now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (uint64_t)t.tv_sec * 1000000000ull + t.tv_nsec;
}

static void die(const char *m) {
    fprintf(stderr, "%s: %s (%s)\n", program_invocation_short_name, m, strerror(errno));
    exit(1);
}
