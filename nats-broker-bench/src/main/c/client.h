// The client protocol of NATS.
#pragma once
#include "sockets.h"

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

static void countError(const char *text, size_t n) {
    errors++;
    if (!firstError[0]) snprintf(firstError, sizeof firstError, "%.*s", (int)(n < 200 ? n : 200), text);
}

// Prints the last members of a result in JSON, and its end.
static void printErrors(void) {
    printf(",\"errors\":%ld,\"first_error\":\"", errors);
    for (char *p = firstError; *p; p++)
        if (*p == '"' || *p == '\\') printf("\\%c", *p);
        else putchar(*p < ' ' ? ' ' : *p);
    printf("\"}\n");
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
        else if (!strncmp(line, "-ERR", 4)) countError(line, n);
        pos = end + 1 - c->in;
    }
    memmove(c->in, c->in + pos, c->inLen - pos);
    c->inLen -= pos;
}

static void sync_(Conn *c) {
    int before = c->pong;
    puts_(c, "PING\r\n");
    flush(c);
    while (c->pong == before) poll_(1000);
}

static void putConnect(Conn *c) {
    char line[512];
    int n = snprintf(line, sizeof line,
                     "CONNECT "
                     "{\"verbose\":false,\"pedantic\":false,\"headers\":true,\"no_responders\":true,\"protocol\":1,\"lang\":\"c\","
                     "\"version\":\"natsload\",\"name\":\"natsload\"");
    if (user) n += snprintf(line + n, sizeof line - n, ",\"user\":\"%s\",\"pass\":\"%s\"", user, pass ? pass : "");
    snprintf(line + n, sizeof line - n, "}\r\n");
    puts_(c, line);
}

static Conn *dialAt(int at) {
    Conn *c = openSocket(at);
    putConnect(c);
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
