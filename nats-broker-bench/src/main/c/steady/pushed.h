// Push consumers with a queue group each. They deliver to the connection that publishes, as in the OpenMessaging Benchmark.
#pragma once
#include "publisher.h"
#include "receiver.h"

static unsigned *gotFrom; // for each message, a bit for each consumer that has delivered it

// A message counts as delivered when the last of its consumers has delivered it.
static void onPushed(Conn *c, const char *line, const char *body, size_t length) {
    long number = numberOf(body, length);
    unsigned from = 1u << atoi(wordOf(line, 2)) % pushers;
    if (gotFrom[number] & from) repeated++;
    else if ((gotFrom[number] |= from) == (1u << pushers) - 1) countDelivery(body, length);
    reply(c, line, "+ACK", 4);
}

static void onAnswerOrPushed(Conn *c, const char *line, size_t n, const char *body, size_t length) {
    size_t headers = headerBytesOf(line, n);
    if (*wordOf(line, 1) == '_') onAnswer(c, line, n, body, length);
    else onPushed(c, line, body + headers, length - headers);
}

// The id of a subscription tells its consumer. The id 1 belongs to the acknowledgements.
static void subscribeToPushed(void) {
    gotFrom = forEachMessage(sizeof *gotFrom);
    publisher.conn.onMsg = onAnswerOrPushed;
    for (int index = 0; index < streams; index++)
        for (int each = 0; each < pushers; each++)
            print(&publisher.conn, "SUB push.%s%d.%d workers %d\r\n", stream, index, each, (index + 2) * pushers + each);
    sync_(&publisher.conn);
}
