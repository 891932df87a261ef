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
        ssize_t n = write(c->fd, c->out + c->outOff, c->outLen - c->outOff);
        if (n < 0) {
            if (errno == EAGAIN) {
                arm(c, 1);
                return;
            }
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
        ssize_t n = read(c->fd, c->in + c->inLen, c->inCap - c->inLen);
        if (n == 0) {
            fprintf(stderr, "server closed the connection; %s\n", firstError);
            exit(1);
        }
        if (n < 0) {
            if (errno == EAGAIN) return;
            die("read");
        }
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

static Conn *openSocket(int at) {
    Conn *c = calloc(1, sizeof *c);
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
    if (connect(c->fd, (void *)&a, sizeof a)) die("connect");
    int one = 1;
    setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    fcntl(c->fd, F_SETFL, O_NONBLOCK);
    struct epoll_event e = {.events = EPOLLIN, .data.ptr = c};
    epoll_ctl(ep, EPOLL_CTL_ADD, c->fd, &e);
    conns[connCount++] = c;
    return c;
}
