// steadyload: a load generator that keeps a rate, and records the times of each message. One thread, the raw protocol, loopback only.
//
// With --rate the loop is open: each message is due at its time, whatever has become of the earlier ones. With --window it is closed.
//
// build: cc -O2 -o steadyload steadyload.c -lssl -lcrypto
// usage: steadyload MODE --ports PORT[,PORT...]  (the publisher takes the first, and the receiver the second)
//                   [--rate N | --window N [--msgs MAX]] [--seconds MAX] [--size BYTES] [--stream NAME] [--streams K] [--consumer NAME]
//                   [--user U --pass P]  (logs in, with TLS)
//                   [--push N]           (each stream has N push consumers, which deliver to push.STREAM.0 and so on)
//                   [--lag N]            (the consumer may be that many messages behind the window)
//                   [--ids 1]            (gives messages an id)
//                   [--retry 1]          (gives messages an id, repeats those without an answer, and takes the next port after a close)
//                   [--samples FILE]     (gets a Sample for each message)
// modes: stream   publishes to load.NAME0 .. load.NAME(K-1) in turn; with --consumer, the receiver pulls and acknowledges each message
//        request  requests, which the receiver answers
//        drain    only the consumer, until it has --msgs messages
//        flood    core messages to the receiver
//        shake    connects, logs in and closes, one connection after the other
// output: a line with the start on the monotonic clock, and at the end one of JSON. SIGINT ends the sending early.
#include "steady/pushed.h"
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>

enum { MAX_BURSTS_A_SECOND = 5000 };
static const double TICK = 0.01, PATIENCE = 10; // seconds between looks at the timeouts, and for the last messages to arrive

static volatile sig_atomic_t interrupted;

static void onInterrupt(int number) { interrupted = number; }

static long inFlight(void) { return sent - ((hasReceiver() || pushers) && delivered < answered ? delivered : answered); }

static int isWindowFull(void) { return sent - answered >= window || inFlight() >= window + lag; }

// At high rates a few messages are due together, since waking up for each would take a core from the servers.
static double dueTime(long number) {
    long burst = 1 + (long)(rate - 0.5) / MAX_BURSTS_A_SECOND;
    return number / burst * burst / rate;
}

static void sendDueBy(double time) {
    while (sent < msgs) {
        double due = rate ? dueTime(sent) : time;
        if (due >= maxSeconds) msgs = sent;
        else if (rate ? due > time : isWindowFull()) return;
        else if (kind == FLOOD) publishBlock();
        else publishNext(due, time);
    }
}

static void repeatOverdue(double time) {
    static double nextTick;
    if (time < nextTick) return;
    nextTick = time + TICK;
    pullLostBy(time);
    if (retry) resendDueBy(time);
}

// Waits with ppoll, since epoll_wait counts in milliseconds.
static void receiveUntilNextIsDue(void) {
    double left = rate && sent < msgs ? dueTime(sent) - elapsed() : TICK;
    struct timespec timeout = {.tv_nsec = 1e9 * (left < 0 ? 0 : left < TICK ? left : TICK)};
    if (ppoll(&(struct pollfd){.fd = ep, .events = POLLIN}, 1, &timeout, NULL) > 0) poll_(0);
    if (hasReadAhead(&publisher.conn)) readable(&publisher.conn);
    if (hasReadAhead(&receiver.conn)) readable(&receiver.conn);
    if (kind == FLOOD) answered = delivered = receiver.conn.received;
}

// Returns whether the link was closed, and has a new connection.
static int reconnect(Link *link) {
    if (!link->conn.closed) return 0;
    if (!retry) fail("the server has closed the connection", firstError);
    joinNextServer(link);
    return 1;
}

static void runMessages(void) {
    if (kind == DRAIN) sent = answered = msgs;
    for (;;) {
        double time = elapsed();
        if (interrupted && time < maxSeconds) maxSeconds = time;
        sendDueBy(time);
        repeatOverdue(time);
        flush(&publisher.conn);
        flush(&receiver.conn);
        if (sent >= msgs && (!inFlight() || time > maxSeconds + PATIENCE)) return;
        receiveUntilNextIsDue();
        if (reconnect(&publisher)) resendDueBy(INFINITY);
        if (reconnect(&receiver)) pullLostBy(INFINITY);
    }
}

static void runHandshakes(void) {
    for (; elapsed() < maxSeconds; answered = ++sent) joinNextServer(&publisher);
}

static void prepareProcess(void) {
    ep = epoll_create1(0);
    runId = getpid();
    signal(SIGPIPE, SIG_IGN);
    signal(SIGINT, onInterrupt);
    prctl(PR_SET_TIMERSLACK, 1);
    if (rate) setpriority(PRIO_PROCESS, 0, -10); // where that is allowed: a real client does not wait for the servers' cores
}

static void report(void) {
    printf("{\"sent\":%ld,\"answered\":%ld,\"delivered\":%ld,\"missing\":%ld,\"repeated\":%ld,\"resent\":%ld,\"seconds\":%.6f", sent, answered,
           delivered, inFlight(), repeated, resent, elapsed());
    printErrors();
    if (samplesFile && kind != FLOOD) writeSamples();
}

int main(int argc, char **argv) {
    readOptions(argc, argv);
    prepareProcess();
    prepareMessages();
    startPublisher();
    if (hasReceiver()) startReceiver();
    if (pushers) subscribeToPushed();
    origin = now();
    printf("%.6f\n", origin / 1e9);
    fflush(stdout);
    if (kind == SHAKE) runHandshakes();
    else runMessages();
    report();
}
