// natsload: a raw-protocol load generator for any NATS-compatible server.
//
// One thread, epoll, no client library: it costs so little CPU that the server is what is measured.
// With --pid it also reads the server's own CPU time (user+system), so a run reports
// server nanoseconds per message, which is stable on a noisy machine where wall time is not.
//
// build: gcc -O2 -o natsload natsload.c
// usage: natsload MODE [--port 4222] [--msgs N] [--size BYTES] [--pubs P] [--subs S] [--subject S]
//                 [--window W] [--batch B] [--stream NAME] [--storage file|memory] [--replicas R]
//                 [--subjects K] [--pid SERVER_PID[,PID...]] [--user U --pass P] [--dedupe] [--seconds MAX]
//                 [--subport PORT]  (subscribers and responders connect there: another server of the cluster)
//                 [--streams N]     (jspub: the publishers are divided among N existing streams, which have SUBJECT.0.> and so on)
//                 [--inbox same|new|own]  (req: one reply subject, a new one below a wildcard, or a subscription for each request)
//                 [--jit 0]         (leaves the time of the JIT compilers out of the server's)
// modes: pub      P publishers, no subscribers
//        pubsub   P publishers, S subscribers, every subscriber receives everything
//        queue    P publishers, S subscribers in one queue group
//        spread   P publishers with a new subject for each message, of which each of S subscribers takes its part by a wildcard
//        req      P requesters (window W each), S responders in a queue group; round-trip percentiles
//        jspub    publish to a stream with at most W acknowledgements outstanding
//        jspull   pull consumer on the stream, fetch B at a time, explicit ack (stream must hold N messages)
//        jsget    direct get by last subject, window W (stream must hold subjects SUBJECT.0 .. SUBJECT.K-1)
//        conns    open S idle connections with one subscription each, report, hold for --seconds
// output: one JSON line.
#include "client.h"
#include "measure.h"

static char *payload;
static long remaining;
static const char *inbox = "same";
static int streams, runId, countsJit = 1;

// --- pub, pubsub, queue: push pre-rendered frames
static char *frames;
static size_t frameLen, framesLen;

static void renderFrames(void) {
    char head[256];
    int h = snprintf(head, sizeof head, "PUB %s %d\r\n", subject, size);
    frameLen = h + size + 2;
    int count = 65536 / frameLen;
    if (count < 1) count = 1;
    framesLen = frameLen * count;
    frames = malloc(framesLen);
    for (int i = 0; i < count; i++) {
        char *p = frames + i * frameLen;
        memcpy(p, head, h);
        memcpy(p + h, payload, size);
        memcpy(p + h + size, "\r\n", 2);
    }
}

static void putWithNewSubjects(Conn *c, long count) {
    static long number;
    char head[256];
    for (long i = 0; i < count; i++, number++) {
        put(c, head, snprintf(head, sizeof head, "PUB %s.%ld.%d-%ld %d\r\n", subject, number % subs, runId, number, size));
        put(c, frames + frameLen - size - 2, size + 2);
    }
}

static void pumpFrames(Conn *c, long quota) {
    if (c->outOff < c->outLen) return;
    long left = quota - c->sent;
    if (left <= 0) return;
    long count = framesLen / frameLen;
    if (count > left) count = left;
    if (!strcmp(mode, "spread")) putWithNewSubjects(c, count);
    else put(c, frames, count * frameLen);
    c->sent += count;
    flush(c);
}

// --- req
static void sendRequest(Conn *c) {
    char l[512], reply[64];
    if (*inbox == 's') snprintf(reply, sizeof reply, "_INBOX.r.%d", c->fd);
    else snprintf(reply, sizeof reply, "_INBOX.r.%d.%d-%ld", c->fd, runId, c->sent);
    if (*inbox == 'o') put(c, l, snprintf(l, sizeof l, "SUB %s %ld\r\nUNSUB %ld 1\r\n", reply, c->sent + 2, c->sent + 2));
    put(c, l, snprintf(l, sizeof l, "PUB %s %s %d\r\n", subject, reply, size));
    put(c, payload, size);
    put(c, "\r\n", 2);
    c->stamp = now();
    c->sent++;
    c->inflight++;
}

static void onReply(Conn *c, const char *l, size_t ln, const char *p, size_t n) {
    (void)l;
    (void)ln;
    (void)p;
    (void)n;
    c->inflight--;
    remaining--;
    if (window == 1) record(now() - c->stamp);
    if (remaining - (long)0 > 0 && c->sent < msgs / pubs) {
        sendRequest(c);
        if (*inbox == 's') flush(c); // otherwise once for each read
    }
}

static void onServe(Conn *c, const char *line, size_t n, const char *p, size_t len) { // MSG subject sid reply len
    (void)p;
    (void)len;
    const char *a = memchr(line + 4, ' ', n - 4), *b = a ? memchr(a + 1, ' ', line + n - a - 1) : NULL,
               *d = b ? memchr(b + 1, ' ', line + n - b - 1) : NULL;
    if (!d) {
        errors++;
        return;
    }
    char l[256];
    int m = snprintf(l, sizeof l, "PUB %.*s %d\r\n", (int)(d - b - 1), b + 1, size);
    put(c, l, m);
    put(c, payload, size);
    put(c, "\r\n", 2);
}

// --- jspub
static uint64_t *stamps;
static long ackSeq;

static void sendJs(Conn *c) {
    char l[512];
    int n;
    long id = c->sent;
    char subj[200];
    if (streams) snprintf(subj, sizeof subj, "%s.%d.%d-%d-%ld", subject, c->fd % streams, runId, c->fd, id % subjects);
    else if (subjects > 1) snprintf(subj, sizeof subj, "%s.%ld", subject, id % subjects);
    else snprintf(subj, sizeof subj, "%s", subject);
    if (dedupe) {
        char h[128];
        int hn = snprintf(h, sizeof h, "NATS/1.0\r\nNats-Msg-Id: %d-%d-%ld\r\n\r\n", getpid(), c->fd, id);
        n = snprintf(l, sizeof l, "HPUB %s _INBOX.a.%d %d %d\r\n%s", subj, c->fd, hn, hn + size, h);
    } else n = snprintf(l, sizeof l, "PUB %s _INBOX.a.%d %d\r\n", subj, c->fd, size);
    put(c, l, n);
    put(c, payload, size);
    put(c, "\r\n", 2);
    stamps[c->sent % 65536] = now();
    c->sent++;
    c->inflight++;
}

static void onAck(Conn *c, const char *l, size_t ln, const char *p, size_t n) {
    (void)l;
    (void)ln;
    if (memmem(p, n, "\"error\"", 7) || memmem(p, n, "503", 3) == p + 9) countError(p, n);
    if (pubs == 1) record(now() - stamps[ackSeq++ % 65536]);
    c->inflight--;
    remaining--;
}

// --- jspull
static char nextSubject[256], nextBody[128];
static int expecting;

static void sendNext(Conn *c) {
    char l[512];
    int n = snprintf(l, sizeof l, "PUB %s _INBOX.p.%d %zu\r\n%s\r\n", nextSubject, c->fd, strlen(nextBody), nextBody);
    put(c, l, n);
    expecting = batch;
}

static void onPulled(Conn *c, const char *line, size_t n, const char *p, size_t len) {
    (void)p;
    (void)len;
    const char *a = memchr(line + 4, ' ', n - 4), *b = a ? memchr(a + 1, ' ', line + n - a - 1) : NULL,
               *d = b ? memchr(b + 1, ' ', line + n - b - 1) : NULL;
    if (!d || strncmp(b + 1, "$JS.ACK", 7)) {
        if (expecting) {
            expecting = 0;
            if (remaining > 0) sendNext(c);
        }
        return;
    } // status message: pull again
    char l[256];
    int m = snprintf(l, sizeof l, "PUB %.*s 4\r\n+ACK\r\n", (int)(d - b - 1), b + 1);
    put(c, l, m);
    remaining--;
    if (--expecting == 0 && remaining > 0) sendNext(c);
}

static void report(uint64_t t0, uint64_t t1, long count, uint64_t cpu0, uint64_t cpu1) {
    struct rusage ru;
    getrusage(RUSAGE_SELF, &ru);
    double secs = (t1 - t0) / 1e9;
    printf("{\"mode\":\"%s\",\"msgs\":%ld,\"size\":%d,\"pubs\":%d,\"subs\":%d,\"window\":%d,\"secs\":%.3f,\"msgs_per_sec\":%.0f,\"MB_per_"
           "sec\":%.1f,\"load_cpu_s\":%.2f",
           mode, count, size, pubs, subs, window, secs, count / secs, count * (double)size / secs / 1e6,
           ru.ru_utime.tv_sec + ru.ru_stime.tv_sec + (ru.ru_utime.tv_usec + ru.ru_stime.tv_usec) / 1e6);
    if (serverCount)
        printf(",\"server_cpu_s\":%.2f,\"server_ns_per_msg\":%.0f,\"server_rss_kb\":%ld", (cpu1 - cpu0) / 1e9,
               (double)(cpu1 - cpu0) / (count ? count : 1), serverRss());
    if (histCount)
        printf(",\"p50_us\":%.1f,\"p90_us\":%.1f,\"p99_us\":%.1f,\"p999_us\":%.1f", percentile(.5), percentile(.9), percentile(.99),
               percentile(.999));
    printErrors();
    exit(errors ? 3 : 0);
}

static void runPublish(void) {
    char line[1024];
    uint64_t deadline;
    int ns = !strcmp(mode, "pub") ? 0 : subs;
    long quota = msgs / pubs;
    msgs = quota * pubs;
    Conn **S = calloc(ns + 1, sizeof *S), **P = calloc(pubs, sizeof *P);
    for (int i = 0; i < ns; i++) {
        S[i] = dialReceiver();
        if (!strcmp(mode, "spread")) snprintf(line, sizeof line, "SUB %s.%d.* 1\r\n", subject, i);
        else snprintf(line, sizeof line, "SUB %s %s1\r\n", subject, !strcmp(mode, "queue") ? "workers " : "");
        puts_(S[i], line);
        sync_(S[i]);
    }
    for (int i = 0; i < pubs; i++) P[i] = dial();
    settleInterest();
    renderFrames();
    long expect = !strcmp(mode, "queue") || !strcmp(mode, "spread") ? msgs : msgs * ns;
    totalReceived = 0;
    uint64_t cpu0 = serverCpu(), t0 = now();
    deadline = t0 + (uint64_t)(maxSeconds * 1e9);
    for (;;) {
        int pending = 0;
        for (int i = 0; i < pubs; i++) {
            pumpFrames(P[i], quota);
            if (P[i]->sent < quota || P[i]->outLen) pending = 1;
        }
        if (!pending && totalReceived >= expect) break;
        if (now() > deadline) {
            errors++;
            snprintf(firstError, sizeof firstError, "timeout: %ld of %ld received", totalReceived, expect);
            break;
        }
        int idle = 1;
        for (int i = 0; i < pubs; i++)
            if (P[i]->sent < quota && P[i]->outLen == 0) idle = 0;
        poll_(idle ? 100 : 0);
    }
    if (!errors)
        for (int i = 0; i < pubs; i++) sync_(P[i]);
    report(t0, now(), ns ? totalReceived : msgs, cpu0, serverCpu());
}

static void runRequests(void) {
    char line[1024];
    uint64_t deadline;
    for (int i = 0; i < subs; i++) {
        Conn *c = dialReceiver();
        c->onMsg = onServe;
        snprintf(line, sizeof line, "SUB %s workers 1\r\n", subject);
        puts_(c, line);
        sync_(c);
    }
    Conn **P = calloc(pubs, sizeof *P);
    for (int i = 0; i < pubs; i++) {
        P[i] = dial();
        P[i]->onMsg = onReply;
        snprintf(line, sizeof line, "SUB _INBOX.r.%d%s 1\r\n", P[i]->fd, *inbox == 'n' ? ".*" : "");
        puts_(P[i], line);
        sync_(P[i]);
    }
    settleInterest();
    msgs = msgs / pubs * pubs;
    remaining = msgs;
    uint64_t cpu0 = serverCpu(), t0 = now();
    deadline = t0 + (uint64_t)(maxSeconds * 1e9);
    for (int i = 0; i < pubs; i++) {
        for (int w = 0; w < window && P[i]->sent < msgs / pubs; w++) sendRequest(P[i]);
        flush(P[i]);
    }
    while (remaining > 0 && now() < deadline) {
        poll_(100);
        for (int i = 0; i < connCount; i++)
            if (conns[i]->outLen && !conns[i]->wantWrite) flush(conns[i]);
    }
    if (remaining > 0) {
        errors++;
        snprintf(firstError, sizeof firstError, "timeout, %ld outstanding", remaining);
    }
    report(t0, now(), msgs - remaining, cpu0, serverCpu());
}

static void createStream(void) {
    char body[1024];
    Conn *a = dial();
    char s[256];
    snprintf(s, sizeof s, "$JS.API.STREAM.DELETE.%s", stream);
    api(a, s, "");
    snprintf(s, sizeof s, "$JS.API.STREAM.CREATE.%s", stream);
    snprintf(body, sizeof body,
             "{\"name\":\"%s\",\"subjects\":[\"%s\",\"%s.>\"],\"storage\":\"%s\",\"num_replicas\":%d,\"retention\":\"limits\","
             "\"discard\":\"old\",\"max_msgs\":-1,\"max_bytes\":-1,\"max_age\":0,\"allow_direct\":true}",
             stream, subject, subject, storage, replicas);
    const char *r = api(a, s, body);
    if (strstr(r, "\"error\"")) {
        fprintf(stderr, "natsload: %s\n", r);
        exit(1);
    }
}

static void runStreamPublish(void) {
    char line[1024];
    uint64_t deadline;
    if (!streams) createStream();
    Conn **P = calloc(pubs, sizeof *P);
    for (int i = 0; i < pubs; i++) {
        P[i] = dial();
        P[i]->onMsg = onAck;
        P[i]->needPayload = 1;
        snprintf(line, sizeof line, "SUB _INBOX.a.%d 1\r\n", P[i]->fd);
        puts_(P[i], line);
        sync_(P[i]);
    }
    long quota = msgs / pubs;
    msgs = quota * pubs;
    remaining = msgs;
    uint64_t cpu0 = serverCpu(), t0 = now();
    deadline = t0 + (uint64_t)(maxSeconds * 1e9);
    while (remaining > 0 && now() < deadline) {
        for (int i = 0; i < pubs; i++)
            if (P[i]->outLen - P[i]->outOff < 262144 && P[i]->inflight <= window - (window > 16 ? window / 16 : 1)) {
                while (P[i]->inflight < window && P[i]->sent < quota) sendJs(P[i]);
                flush(P[i]);
            }
        poll_(100);
    }
    if (remaining > 0) {
        errors++;
        if (!firstError[0]) snprintf(firstError, sizeof firstError, "timeout, %ld outstanding", remaining);
    }
    report(t0, now(), msgs - remaining, cpu0, serverCpu());
}

static void runPull(void) {
    char line[1024], body[1024];
    uint64_t deadline;
    Conn *c = dial();
    char s[256];
    snprintf(s, sizeof s, "$JS.API.CONSUMER.DELETE.%s.load", stream);
    api(c, s, "");
    snprintf(s, sizeof s, "$JS.API.CONSUMER.DURABLE.CREATE.%s.load", stream);
    snprintf(body, sizeof body,
             "{\"stream_name\":\"%s\",\"config\":{\"durable_name\":\"load\",\"ack_policy\":\"explicit\",\"deliver_policy\":\"all\","
             "\"max_ack_pending\":%d,\"replay_policy\":\"instant\"}}",
             stream, batch * 4 > 1000 ? batch * 4 : 1000);
    const char *r = api(c, s, body);
    if (strstr(r, "\"error\"")) {
        fprintf(stderr, "natsload: %s\n", r);
        exit(1);
    }
    snprintf(nextSubject, sizeof nextSubject, "$JS.API.CONSUMER.MSG.NEXT.%s.load", stream);
    snprintf(nextBody, sizeof nextBody, "{\"batch\":%d,\"expires\":5000000000}", batch);
    c->onMsg = onPulled;
    snprintf(line, sizeof line, "SUB _INBOX.p.%d 1\r\n", c->fd);
    puts_(c, line);
    sync_(c);
    remaining = msgs;
    uint64_t cpu0 = serverCpu(), t0 = now();
    deadline = t0 + (uint64_t)(maxSeconds * 1e9);
    sendNext(c);
    flush(c);
    while (remaining > 0 && now() < deadline) {
        poll_(100);
        if (c->outLen && !c->wantWrite) flush(c);
    }
    sync_(c);
    if (remaining > 0) {
        errors++;
        snprintf(firstError, sizeof firstError, "timeout, %ld left", remaining);
    }
    report(t0, now(), msgs - remaining, cpu0, serverCpu());
}

static void runDirectGet(void) {
    char line[1024];
    uint64_t deadline;
    Conn *c = dial();
    c->onMsg = onAck;
    c->needPayload = 1;
    pubs = 2;
    snprintf(line, sizeof line, "SUB _INBOX.g.%d 1\r\n", c->fd);
    puts_(c, line);
    sync_(c);
    remaining = msgs;
    uint64_t cpu0 = serverCpu(), t0 = now();
    deadline = t0 + (uint64_t)(maxSeconds * 1e9);
    uint32_t rnd = 12345;
    while (remaining > 0 && now() < deadline) {
        if (c->outLen == 0) {
            while (c->inflight < window && c->sent < msgs) {
                rnd = rnd * 1664525u + 1013904223u;
                int n = snprintf(line, sizeof line, "PUB $JS.API.DIRECT.GET.%s.%s.%u _INBOX.g.%d 0\r\n\r\n", stream, subject,
                                 (rnd >> 8) % subjects, c->fd);
                put(c, line, n);
                c->sent++;
                c->inflight++;
            }
            flush(c);
        }
        poll_(100);
    }
    if (remaining > 0) {
        errors++;
        if (!firstError[0]) snprintf(firstError, sizeof firstError, "timeout, %ld left", remaining);
    }
    report(t0, now(), msgs - remaining, cpu0, serverCpu());
}

static void runConnections(void) {
    char line[1024];
    long rss0 = serverRss();
    uint64_t cpu0 = serverCpu(), t0 = now();
    for (int i = 0; i < subs; i++) {
        Conn *c = dial();
        snprintf(line, sizeof line, "SUB idle.%d 1\r\n", i);
        puts_(c, line);
        flush(c);
        free(c->in);
        c->in = NULL;
        c->inCap = c->inLen = 0;
    }
    for (int i = 0; i < subs; i += subs / 10 + 1) sync_(conns[i]);
    uint64_t t1 = now();
    long rss1 = serverRss();
    printf("{\"mode\":\"conns\",\"conns\":%d,\"secs\":%.2f,\"rss_before_kb\":%ld,\"rss_after_kb\":%ld,\"kb_per_conn\":%.2f,\"server_"
           "cpu_us_per_conn\":%.1f}\n",
           subs, (t1 - t0) / 1e9, rss0, rss1, (rss1 - rss0) / (double)subs, (serverCpu() - cpu0) / 1e3 / subs);
    fflush(stdout);
    uint64_t until = now() + (uint64_t)((maxSeconds < 120 ? maxSeconds : 0) * 1e9);
    while (now() < until) poll_(100);
    exit(0);
}

int main(int argc, char **argv) {
    if (argc < 2) die("usage: natsload MODE [options]");
    mode = argv[1];
    for (int i = 2; i < argc; i++) {
        const char *k = argv[i];
        if (!strcmp(k, "--dedupe")) {
            dedupe = 1;
            continue;
        }
        if (i + 1 >= argc) die("option without value");
        const char *v = argv[++i];
        if (!strcmp(k, "--port")) port = atoi(v);
        else if (!strcmp(k, "--host")) host = v;
        else if (!strcmp(k, "--msgs")) msgs = atol(v);
        else if (!strcmp(k, "--size")) size = atoi(v);
        else if (!strcmp(k, "--pubs")) pubs = atoi(v);
        else if (!strcmp(k, "--subs")) subs = atoi(v);
        else if (!strcmp(k, "--subject")) subject = v;
        else if (!strcmp(k, "--window")) window = atoi(v);
        else if (!strcmp(k, "--batch")) batch = atoi(v);
        else if (!strcmp(k, "--stream")) stream = v;
        else if (!strcmp(k, "--streams")) streams = atoi(v);
        else if (!strcmp(k, "--inbox")) inbox = v;
        else if (!strcmp(k, "--storage")) storage = v;
        else if (!strcmp(k, "--replicas")) replicas = atoi(v);
        else if (!strcmp(k, "--subjects")) subjects = atoi(v);
        else if (!strcmp(k, "--subport")) subport = atoi(v);
        else if (!strcmp(k, "--pid"))
            for (const char *q = v; q && *q && serverCount < 16; q = strchr(q, ',') ? strchr(q, ',') + 1 : NULL)
                serverPids[serverCount++] = atoi(q);
        else if (!strcmp(k, "--jit")) countsJit = atoi(v);
        else if (!strcmp(k, "--user")) user = v;
        else if (!strcmp(k, "--pass")) pass = v;
        else if (!strcmp(k, "--seconds")) maxSeconds = atof(v);
        else {
            fprintf(stderr, "natsload: unknown option %s\n", k);
            return 2;
        }
    }
    for (int i = 0; !countsJit && i < serverCount; i++) leaveOutCompilers(serverPids[i]);
    struct rlimit rl = {1000000, 1000000};
    setrlimit(RLIMIT_NOFILE, &rl);
    ep = epoll_create1(0);
    runId = getpid();
    payload = malloc(size + 1);
    for (int i = 0; i < size; i++) payload[i] = 'a' + i % 26;
    stamps = calloc(65536, 8);
    if (!strcmp(mode, "pub") || !strcmp(mode, "pubsub") || !strcmp(mode, "queue") || !strcmp(mode, "spread")) runPublish();
    if (!strcmp(mode, "req")) runRequests();
    if (!strcmp(mode, "jspub")) runStreamPublish();
    if (!strcmp(mode, "jspull")) runPull();
    if (!strcmp(mode, "jsget")) runDirectGet();
    if (!strcmp(mode, "conns")) runConnections();
    fprintf(stderr, "natsload: unknown mode %s\n", mode); // each mode exits the process
    return 2;
}
