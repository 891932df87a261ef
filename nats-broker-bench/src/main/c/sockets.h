// Buffered, non-blocking sockets.
#pragma once
#include "common.h"

// Consumes what is complete in the input buffer; each protocol defines it.
static void parse(Conn *c);

static void arm(Conn *c, int write) {
    if (c->wantWrite == write) return;
    c->wantWrite = write;
    struct epoll_event e = {.events = EPOLLIN | (write ? EPOLLOUT : 0), .data.ptr = c};
    epoll_ctl(ep, EPOLL_CTL_MOD, c->fd, &e);
}

static void flush(Conn *c) {
    while (c->outOff < c->outLen) {
        size_t left = c->outLen - c->outOff;
        ssize_t n = c->layer ? c->layer->write(c, c->out + c->outOff, left) : write(c->fd, c->out + c->outOff, left);
        if (n < 0) {
            if (errno == EAGAIN) {
                arm(c, 1);
                return;
            }
            if (c->mayClose) return; // the next read notices it
            die("write");
        }
        c->outOff += n;
    }
    c->outOff = c->outLen = 0;
    arm(c, 0);
}

static void put(Conn *c, const char *p, size_t n) {
    if (c->outLen + n > c->outCap) {
        if (c->outOff) {
            memmove(c->out, c->out + c->outOff, c->outLen - c->outOff);
            c->outLen -= c->outOff;
            c->outOff = 0;
        }
        while (c->outLen + n > c->outCap) c->outCap = c->outCap ? c->outCap * 2 : 4096;
        c->out = realloc(c->out, c->outCap);
    }
    memcpy(c->out + c->outLen, p, n);
    c->outLen += n;
}

static void readable(Conn *c) {
    for (int i = 0; i < 4; i++) {
        if (c->inCap - c->inLen < 65536) {
            c->inCap = c->inCap ? c->inCap * 2 : (strcmp(mode, "conns") ? 262144 : 131072);
            c->in = realloc(c->in, c->inCap);
        }
        size_t room = c->inCap - c->inLen;
        ssize_t n = c->layer ? c->layer->read(c, c->in + c->inLen, room) : read(c->fd, c->in + c->inLen, room);
        if (n < 0 && errno == EAGAIN) return;
        if (n <= 0 && c->mayClose) {
            c->closed = 1;
            return;
        }
        if (n == 0) {
            fprintf(stderr, "server closed the connection; %s\n", firstError);
            exit(1);
        }
        if (n < 0) die("read");
        c->inLen += n;
        int more = c->inLen == c->inCap;
        parse(c);
        if (!more) return;
    }
}

static void poll_(int timeoutMs) {
    struct epoll_event ev[256];
    int n = epoll_wait(ep, ev, 256, timeoutMs);
    for (int i = 0; i < n; i++) {
        Conn *c = ev[i].data.ptr;
        if (ev[i].events & EPOLLOUT) flush(c);
        if (ev[i].events & (EPOLLIN | EPOLLHUP | EPOLLERR)) readable(c);
    }
}

// Returns whether the server has accepted. The socket blocks until it is watched.
static int connectSocket(Conn *c, int at) {
    struct sockaddr_in a = {.sin_family = AF_INET, .sin_port = htons(at)};
    inet_pton(AF_INET, host, &a.sin_addr);
    c->fd = socket(AF_INET, SOCK_STREAM, 0);
    if (c->fd < 0) die("socket");
    if (!strcmp(mode, "conns")) { // spread source addresses so that ports do not run out
        struct sockaddr_in s = {.sin_family = AF_INET};
        char src[32];
        snprintf(src, sizeof src, "127.0.%d.1", 1 + connCount / 20000);
        inet_pton(AF_INET, src, &s.sin_addr);
        int one = 1;
        setsockopt(c->fd, IPPROTO_IP, 24 /* IP_BIND_ADDRESS_NO_PORT */, &one, sizeof one);
        bind(c->fd, (void *)&s, sizeof s);
    }
    if (connect(c->fd, (void *)&a, sizeof a)) return 0;
    int one = 1;
    setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    return 1;
}

static void watch(Conn *c) {
    fcntl(c->fd, F_SETFL, O_NONBLOCK);
    struct epoll_event e = {.events = EPOLLIN, .data.ptr = c};
    epoll_ctl(ep, EPOLL_CTL_ADD, c->fd, &e);
}

static Conn *openSocket(int at) {
    Conn *c = calloc(1, sizeof *c);
    if (!connectSocket(c, at)) die("connect");
    watch(c);
    conns[connCount++] = c;
    return c;
}
