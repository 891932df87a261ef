// The client protocol on non-blocking sockets.
#pragma once
#include "common.h"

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

static void puts_(Conn *c, const char *s) { put(c, s, strlen(s)); }

static size_t lastNumber(const char *line, size_t n) { // the payload length ends the control line
    size_t i = n;
    while (i && (line[i - 1] < '0' || line[i - 1] > '9')) i--;
    size_t v = 0, mul = 1;
    while (i && line[i - 1] >= '0' && line[i - 1] <= '9') {
        v += (line[--i] - '0') * mul;
        mul *= 10;
    }
    return v;
}

static void parse(Conn *c) {
    size_t pos = 0;
    while (pos < c->inLen) {
        if (c->skip) {
            size_t n = c->inLen - pos < c->skip ? c->inLen - pos : c->skip;
            pos += n;
            c->skip -= n;
            continue;
        }
        char *line = c->in + pos, *end = memchr(line, '\n', c->inLen - pos);
        if (!end) break;
        size_t n = end - line;
        if (n && line[n - 1] == '\r') n--;
        if (line[0] == 'M' || line[0] == 'H') {
            size_t len = lastNumber(line, n);
            if (c->needPayload) {
                if ((size_t)(c->in + c->inLen - (end + 1)) < len + 2) break;
                c->received++;
                totalReceived++;
                if (c->onMsg) c->onMsg(c, line, n, end + 1, len);
                pos = end + 1 - c->in + len + 2;
            } else {
                c->received++;
                totalReceived++;
                if (c->onMsg) c->onMsg(c, line, n, NULL, len);
                pos = end + 1 - c->in;
                c->skip = len + 2;
            }
            continue;
        }
        if (!strncmp(line, "PING", 4)) {
            puts_(c, "PONG\r\n");
            flush(c);
        } else if (!strncmp(line, "PONG", 4)) c->pong++;
        else if (!strncmp(line, "-ERR", 4)) {
            errors++;
            if (!firstError[0]) snprintf(firstError, sizeof firstError, "%.*s", (int)(n < 200 ? n : 200), line);
        }
        pos = end + 1 - c->in;
    }
    memmove(c->in, c->in + pos, c->inLen - pos);
    c->inLen -= pos;
}

static void readable(Conn *c) {
    for (int i = 0; i < 4; i++) {
        if (c->inCap - c->inLen < 65536) {
            c->inCap = c->inCap ? c->inCap * 2 : (strcmp(mode, "conns") ? 262144 : 131072);
            c->in = realloc(c->in, c->inCap);
        }
        ssize_t n = read(c->fd, c->in + c->inLen, c->inCap - c->inLen);
        if (n == 0) {
            fprintf(stderr, "natsload: server closed the connection; %s\n", firstError);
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

static void sync_(Conn *c) {
    int before = c->pong;
    puts_(c, "PING\r\n");
    flush(c);
    while (c->pong == before) poll_(1000);
}

static Conn *dialAt(int at) {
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
    char line[512];
    int n = snprintf(line, sizeof line,
                     "CONNECT "
                     "{\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true,\"protocol\":1,\"lang\":\"c\","
                     "\"version\":\"natsload\",\"name\":\"natsload\"");
    if (user) n += snprintf(line + n, sizeof line - n, ",\"user\":\"%s\",\"pass\":\"%s\"", user, pass ? pass : "");
    snprintf(line + n, sizeof line - n, "}\r\n");
    puts_(c, line);
    conns[connCount++] = c;
    sync_(c);
    return c;
}

static Conn *dial(void) { return dialAt(port); }

static Conn *dialReceiver(void) { return dialAt(subport ? subport : port); }

static void settleInterest(void) {
    if (subport && subport != port) usleep(500000);
} // until the other server has received the subscriptions

// one blocking JetStream API request
static char apiReply[65536];

static void onApi(Conn *c, const char *l, size_t ln, const char *p, size_t n) {
    (void)c;
    (void)l;
    (void)ln;
    if (n >= sizeof apiReply) n = sizeof apiReply - 1;
    memcpy(apiReply, p, n);
    apiReply[n] = 0;
}

static const char *api(Conn *c, const char *apiSubject, const char *body) {
    char line[4096];
    void *saved = (void *)c->onMsg;
    int np = c->needPayload;
    c->onMsg = onApi;
    c->needPayload = 1;
    apiReply[0] = 0;
    static int id;
    id++;
    int n = snprintf(line, sizeof line, "SUB _INBOX.api.%d.%d 9%d\r\nUNSUB 9%d 1\r\nPUB %s _INBOX.api.%d.%d %zu\r\n%s\r\n", getpid(), id,
                     id, id, apiSubject, getpid(), id, strlen(body), body);
    put(c, line, n);
    flush(c);
    uint64_t until = now() + 10000000000ull;
    while (!apiReply[0] && now() < until) poll_(1000);
    if (!apiReply[0]) {
        fprintf(stderr, "natsload: no reply from %s\n", apiSubject);
        exit(1);
    }
    c->onMsg = (void *)saved;
    c->needPayload = np;
    return apiReply;
}
