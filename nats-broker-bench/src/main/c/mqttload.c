// A load generator for MQTT 3.1.1. Prints one line of JSON; fails if a message is missing, repeated or out of order.
//   mqttload qos0|qos1 --msgs N --size BYTES --window N   one publisher, one subscriber; at QoS 1 the subscriber has a kept session
//   mqttload subscribe --subs N --idle SECONDS            kept sessions with a QoS 1 subscription each, and their memory
//   mqttload resume --subs N                              connects those sessions again, and sends each a message
//   Both take --first, the number of their first device.
// All take --port, --pid (the server's, to measure it) and --seconds (the time limit).
#include "measure.h"
#include "sockets.h"

enum { CONNECT = 1, CONNACK, PUBLISH, PUBACK, SUBSCRIBE = 8, SUBACK };

// Sessions that connect at the same time: fewer than the smallest listen backlog, Mosquitto's 100.
enum { CONNECTING_MAX = 96 };

static long connected, resumed, granted, refused, acknowledged, firstDevice;
static double idleSeconds;
static uint64_t deadline;
static char *payload;

static void fail(const char *what) {
    fprintf(stderr, "mqttload: %s (%ld connected, %ld resumed, %ld subscribed, %ld acknowledged, %ld received)\n", what, connected, resumed,
            granted, acknowledged, totalReceived);
    exit(1);
}

static void step(void) {
    if (now() > deadline) fail("time limit reached");
    poll_(100);
}

static void putHeader(Conn *c, int type, int flags, size_t length) {
    char header[5] = {type << 4 | flags};
    int n = 1;
    do header[n++] = (length & 127) | (length > 127 ? 128 : 0);
    while (length >>= 7);
    put(c, header, n);
}

static void putShort(Conn *c, int value) { put(c, (char[]){value >> 8, value}, 2); }

static void putString(Conn *c, const char *text) {
    putShort(c, strlen(text));
    put(c, text, strlen(text));
}

static Conn *connectAs(const char *id, int clean) {
    Conn *c = openSocket(port);
    putHeader(c, CONNECT, 0, 12 + strlen(id));
    putString(c, "MQTT");
    put(c, (char[]){4, clean ? 2 : 0, 0, 0}, 4);
    putString(c, id);
    flush(c);
    return c;
}

static void subscribe(Conn *c, const char *filter, int qos) {
    putHeader(c, SUBSCRIBE, 2, 5 + strlen(filter));
    putShort(c, 1);
    putString(c, filter);
    put(c, (char[]){qos}, 1);
    flush(c);
}

// The payload begins with the number of messages that its receiver must have had before.
static void publish(Conn *c, const char *topic, int qos, long number) {
    putHeader(c, PUBLISH, qos << 1, 2 + strlen(topic) + 2 * qos + size);
    putString(c, topic);
    if (qos) putShort(c, c->sent % 65535 + 1);
    memcpy(payload, &number, sizeof number);
    put(c, payload, size);
    c->sent++;
}

static void onPublish(Conn *c, int qos, const unsigned char *body, size_t length) {
    size_t idAt = 2 + (body[0] << 8 | body[1]), payloadAt = idAt + 2 * qos;
    if (qos != (strcmp(mode, "qos0") != 0) || length != payloadAt + size) fail("a message has the wrong QoS or size");
    if (memcmp(body + payloadAt, &c->received, sizeof c->received)) fail("a message is missing, repeated or out of order");
    c->received++;
    totalReceived++;
    if (qos) put(c, (char[]){PUBACK << 4, 2, body[idAt], body[idAt + 1]}, 4);
}

static void onPacket(Conn *c, int first, const unsigned char *body, size_t length) {
    switch (first >> 4) {
    case PUBLISH: onPublish(c, first >> 1 & 3, body, length); break;
    case PUBACK: acknowledged++; break;
    case SUBACK: body[2] & 0x80 ? refused++ : granted++; break;
    case CONNACK:
        if (body[1]) fail("a connection was refused");
        connected++;
        resumed += body[0] & 1;
        break;
    default: fail("unexpected packet");
    }
}

static void parse(Conn *c) {
    const unsigned char *in = (unsigned char *)c->in;
    size_t pos = 0;
    for (;;) {
        size_t at = pos + 1, length = 0;
        int more = 1;
        for (int shift = 0; more && at < c->inLen; shift += 7) {
            length |= (size_t)(in[at] & 127) << shift;
            more = in[at++] & 128;
        }
        if (more || at + length > c->inLen) break;
        onPacket(c, in[pos], in + at, length);
        pos = at + length;
    }
    memmove(c->in, c->in + pos, c->inLen - pos);
    c->inLen -= pos;
    flush(c);
}

// The window ends at the subscriber, since a server may drop what a subscriber is too slow for.
static void runMessages(int qos) {
    char id[32], topic[32];
    snprintf(id, sizeof id, "subscriber%d", getpid());
    snprintf(topic, sizeof topic, "bench/%d", getpid());
    Conn *subscriber = connectAs(id, !qos), *publisher = connectAs("", 1);
    subscribe(subscriber, topic, qos);
    while (connected < 2 || !granted) step();
    uint64_t begin = now(), cpu = serverCpu();
    for (long done = 0; done < msgs; done = qos && acknowledged < totalReceived ? acknowledged : totalReceived) {
        while (publisher->sent < msgs && publisher->sent - done < window) publish(publisher, topic, qos, publisher->sent);
        flush(publisher);
        step();
    }
    double seconds = (now() - begin) / 1e9;
    printf("{\"secs\":%.6f,\"msgs_per_sec\":%.0f,\"server_ns_per_msg\":%.1f}\n", seconds, msgs / seconds,
           (double)(serverCpu() - cpu) / msgs);
}

static const char *numbered(const char *prefix, long number) {
    static char text[64];
    snprintf(text, sizeof text, "%s%ld", prefix, firstDevice + number);
    return text;
}

// Stops at the first refusal or at the time limit, and reports how many sessions the server has taken.
static void runSubscribe(void) {
    long before = serverRss();
    uint64_t begin = now(), until = deadline;
    deadline += deadline - begin;
    while (connCount < subs && !refused && now() < until) {
        int number = connCount;
        Conn *device = connectAs(numbered("device", number), 0);
        subscribe(device, numbered("devices/", number), 1);
        while (connCount - granted - refused >= CONNECTING_MAX) step();
    }
    while (granted + refused < connCount) step();
    double seconds = (now() - begin) / 1e9;
    for (until = now() + idleSeconds * 1e9; now() < until;) poll_(100);
    printf("{\"sessions\":%ld,\"connections\":%d,\"secs\":%.2f,\"kb_per_session\":%.2f}\n", granted, connCount, seconds,
           (double)(serverRss() - before) / connCount);
}

// --msgs is the number of sessions that have a subscription.
static void runResume(void) {
    uint64_t begin = now();
    while (connCount < subs) {
        connectAs(numbered("device", connCount), 0);
        while (connCount - connected >= CONNECTING_MAX) step();
    }
    while (connected < subs) step();
    if (resumed < msgs) fail("sessions were lost");
    Conn *publisher = connectAs("", 1);
    while (totalReceived < msgs) {
        while (publisher->sent < subs && publisher->sent - acknowledged < window)
            publish(publisher, numbered("devices/", publisher->sent), 1, 0);
        flush(publisher);
        step();
    }
    printf("{\"secs\":%.2f}\n", (now() - begin) / 1e9);
}

static void readOption(const char *key, const char *value) {
    if (!strcmp(key, "--port")) port = atoi(value);
    else if (!strcmp(key, "--pid")) serverPids[0] = atoi(value), serverCount = 1;
    else if (!strcmp(key, "--msgs")) msgs = atol(value);
    else if (!strcmp(key, "--size")) size = atoi(value);
    else if (!strcmp(key, "--subs")) subs = atoi(value);
    else if (!strcmp(key, "--first")) firstDevice = atol(value);
    else if (!strcmp(key, "--window")) window = atoi(value);
    else if (!strcmp(key, "--idle")) idleSeconds = atof(value);
    else if (!strcmp(key, "--seconds")) maxSeconds = atof(value);
    else {
        fprintf(stderr, "mqttload: unknown option %s\n", key);
        exit(2);
    }
}

int main(int argc, char **argv) {
    if (argc % 2) die("usage: mqttload MODE [--option value]...");
    mode = argv[1];
    for (int i = 2; i < argc; i += 2) readOption(argv[i], argv[i + 1]);
    if (size < (int)sizeof(long)) die("--size must be at least 8");
    ep = epoll_create1(0);
    payload = calloc(size, 1);
    deadline = now() + maxSeconds * 1e9;
    if (!strcmp(mode, "qos0")) runMessages(0);
    else if (!strcmp(mode, "qos1")) runMessages(1);
    else if (!strcmp(mode, "subscribe")) runSubscribe();
    else if (!strcmp(mode, "resume")) runResume();
    else die("unknown mode: use qos0, qos1, subscribe or resume");
    return 0;
}
