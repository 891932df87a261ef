// The connection that publishes, and takes the acknowledgements or responses.
#pragma once
#include "messages.h"

enum { FLOOD_BLOCK = 256 };
static const double RESEND_AFTER_SILENCE = 2, RESEND_AFTER_ERROR = 0.25; // seconds

static Link publisher;
static double *resendAt;
static long resent;

static void putHeadWithId(Conn *c, long number) {
    char headers[96];
    int n = snprintf(headers, sizeof headers, "NATS/1.0\r\nNats-Msg-Id: %010d%010ld\r\n\r\n", runId, number);
    print(c, "HPUB load.%s%ld _INBOX.p%d.%ld %d %d\r\n%s", stream, number % streams, runId, number, n, n + size, headers);
}

static void publish(long number) {
    Conn *c = &publisher.conn;
    if (kind == REQUEST) print(c, "PUB core.load _INBOX.p%d.%ld %d\r\n", runId, number, size);
    else if (retry || dedupe) putHeadWithId(c, number);
    else print(c, "PUB load.%s%ld _INBOX.p%d.%ld %d\r\n", stream, number % streams, runId, number, size);
    putPayload(c, number);
    if (retry) resendAt[number] = elapsed() + RESEND_AFTER_SILENCE;
}

// The block is rendered once, or the generator would be slower than the server.
static void publishBlock(void) {
    static Conn block;
    if (!block.outLen)
        for (int i = 0; i < FLOOD_BLOCK; i++) {
            print(&block, "PUB core.load %d\r\n", size);
            putPayload(&block, i);
        }
    put(&publisher.conn, block.out, block.outLen);
    sent += FLOOD_BLOCK;
}

static void publishNext(double due, double time) {
    samples[sent] = (Sample){.due = due, .sent = time};
    publish(sent++);
}

static void resendDueBy(double time) {
    static long oldest;
    while (oldest < sent && samples[oldest].answered) oldest++;
    for (long number = oldest; number < sent; number++)
        if (!samples[number].answered && resendAt[number] <= time) {
            publish(number);
            resent++;
        }
}

static void onAnswer(Conn *c, const char *line, size_t n, const char *body, size_t length) {
    (void)c;
    long number = lastTokenOf(line);
    if (number >= sent) fail("a message that was not sent has an answer", "");
    if (headerBytesOf(line, n) || (kind == STREAM && memmem(body, length, "\"error\"", 7))) {
        countError(body, length);
        resendAt[number] = elapsed() + RESEND_AFTER_ERROR;
    } else if (!samples[number].answered) {
        samples[number].answered = elapsed();
        answered++;
    }
}

static void startPublisher(void) {
    resendAt = forEachMessage(sizeof *resendAt);
    publisher = (Link){.conn = {.onMsg = onAnswer, .needPayload = 1}};
    sprintf(publisher.subscription, "_INBOX.p%d.*", runId);
    join(&publisher);
}
