// A connection with one subscription, which can move to the next server.
#pragma once
#include "../client.h"
#include "options.h"
#include <stdarg.h>

enum { LOGIN_SECONDS = 10 };

typedef struct {
    Conn conn;
    int server; // counts through the ports
    char subscription[64];
} Link;

static int runId; // keeps the inboxes and message ids of two generators apart

__attribute__((format(printf, 2, 3))) static void print(Conn *c, const char *format, ...) {
    char line[1024];
    va_list arguments;
    va_start(arguments, format);
    int n = vsnprintf(line, sizeof line, format, arguments);
    va_end(arguments);
    if (n >= (int)sizeof line) fail("a line is too long", line);
    put(c, line, n);
}

// Of a line "MSG subject sid [reply] size", or "HMSG subject sid [reply] headers size".
static const char *wordOf(const char *line, int index) {
    while (index--) line = (const char *)rawmemchr(line, ' ') + 1;
    return line;
}

static long lastTokenOf(const char *line) { return lastNumber(line, wordOf(line, 2) - line); }

static size_t headerBytesOf(const char *line, size_t n) {
    return *line == 'H' ? lastNumber(line, (const char *)memrchr(line, ' ', n) - line) : 0;
}

static int awaitInfo(Conn *c) {
    char bytes[4096];
    setsockopt(c->fd, SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){.tv_sec = LOGIN_SECONDS}, sizeof(struct timeval));
    for (ssize_t n; (n = read(c->fd, bytes, sizeof bytes)) > 0;)
        if (bytes[n - 1] == '\n') return 1;
    return 0;
}

static int logIn(Link *link) {
    Conn *c = &link->conn;
    if (!connectSocket(c, ports[link->server % portCount]) || !awaitInfo(c) || (tlsContext && !startTls(c))) return 0;
    watch(c);
    putConnect(c);
    print(c, "SUB %s 1\r\nPING\r\n", link->subscription);
    flush(c);
    for (uint64_t end = now() + LOGIN_SECONDS * 1000000000ull; !c->pong && !c->closed && now() < end;) poll_(100);
    return c->pong;
}

static void hangUp(Conn *c) {
    endTls(c);
    close(c->fd);
    c->inLen = c->outLen = c->outOff = c->skip = 0;
    c->closed = c->wantWrite = c->pong = 0;
}

static void join(Link *link) {
    link->conn.mayClose = 1;
    for (int tries = 0; !logIn(link); link->server++) {
        hangUp(&link->conn);
        if (++tries > 2 * portCount) fail("no server accepts the connection", firstError);
    }
}

static void joinNextServer(Link *link) {
    hangUp(&link->conn);
    link->server++;
    join(link);
}
