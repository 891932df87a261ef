// The connection that gets the messages: from pull consumers, as a responder, or as a subscriber.
#pragma once
#include "messages.h"
#include <math.h>

enum { BATCH = 500 };
static const double PULL_AFTER_SILENCE = 1, PULL_AFTER_ERROR = 0.05; // seconds

typedef struct {
    long pending;  // messages that are asked for
    double lostAt; // when to assume that the server has forgotten them
} Pull;

static Link receiver;
static Pull pulls[MAX_STREAMS];
static long repeated;

static double endOfSilence(void) { return retry ? elapsed() + PULL_AFTER_SILENCE : INFINITY; }

static void fillBatch(int index) {
    char body[64];
    int n = sprintf(body, "{\"batch\":%ld,\"expires\":30000000000}", BATCH - pulls[index].pending);
    print(&receiver.conn, "PUB $JS.API.CONSUMER.MSG.NEXT.%s%d.%s _INBOX.r%d.%d %d\r\n%s\r\n", stream, index, consumer, runId, index, n, body);
    pulls[index] = (Pull){BATCH, endOfSilence()};
}

static void pullLostBy(double time) {
    for (int index = 0; consumer && index < streams; index++)
        if (pulls[index].lostAt <= time) {
            pulls[index].pending = 0;
            fillBatch(index);
        }
}

static void onStatus(int index, const char *headers, size_t length) {
    static const char EXPIRED[] = "NATS/1.0 408", PENDING[] = "Pending-Messages: ";
    const char *unused = memmem(headers, length, PENDING, strlen(PENDING));
    if (unused && !memcmp(headers, EXPIRED, strlen(EXPIRED))) {
        long pending = pulls[index].pending - atol(unused + strlen(PENDING));
        pulls[index].pending = pending > 0 ? pending : 0;
        fillBatch(index);
    } else {
        if (!retry) countError(headers, length);
        pulls[index].lostAt = elapsed() + PULL_AFTER_ERROR;
    }
}

// Returns the number of the message.
static long countDelivery(const char *data, size_t length) {
    long number = numberOf(data, length);
    if (samples[number].delivered) repeated++;
    else {
        samples[number].delivered = elapsed();
        delivered++;
    }
    return number;
}

static void reply(Conn *c, const char *line, const char *data, size_t length) {
    const char *to = wordOf(line, 3);
    print(c, "PUB %.*s %zu\r\n", (int)strcspn(to, " "), to, length);
    put(c, data, length);
    puts_(c, "\r\n");
}

// Like consume() of the client libraries, it fills the batch up when half of it has come.
static void onPulled(Conn *c, const char *line, size_t n, const char *body, size_t length) {
    size_t headers = headerBytesOf(line, n);
    if (headers == length) {
        onStatus(lastTokenOf(line) % streams, body, length);
        return;
    }
    int index = countDelivery(body + headers, length - headers) % streams;
    reply(c, line, "+ACK", 4);
    if (retry) pulls[index].lostAt = endOfSilence();
    if (--pulls[index].pending <= BATCH / 2) fillBatch(index);
}

static void onRequest(Conn *c, const char *line, size_t n, const char *body, size_t length) {
    (void)n;
    countDelivery(body, length);
    reply(c, line, body, length);
}

static int hasReceiver(void) { return consumer || kind == REQUEST || kind == FLOOD; }

static void startReceiver(void) {
    receiver = (Link){.server = 1, .subscription = "core.load"};
    if (kind != FLOOD) receiver.conn = (Conn){.onMsg = consumer ? onPulled : onRequest, .needPayload = 1};
    if (consumer) sprintf(receiver.subscription, "_INBOX.r%d.*", runId);
    join(&receiver);
}
