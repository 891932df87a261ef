// The command line of steadyload, as far as common.h lacks its options.
#pragma once
#include "tls.h"

enum { MAX_PORTS = 16, MAX_STREAMS = 10000, MAX_PUSHERS = 16, MIN_SIZE = 10 };

static enum { STREAM, REQUEST, DRAIN, FLOOD, SHAKE, MODES } kind;
static int ports[MAX_PORTS], portCount, streams = 1, retry, pushers, lag;
static double rate; // 0: a closed loop
static const char *consumer, *samplesFile;

static void fail(const char *why, const char *detail) {
    fprintf(stderr, "steadyload: %s%s%s\n", why, *detail ? ": " : "", detail);
    exit(1);
}

static void readMode(const char *name) {
    static const char *names[MODES] = {"stream", "request", "drain", "flood", "shake"};
    while (strcmp(name, names[kind]))
        if (++kind == MODES) fail("the mode must be stream, request, drain, flood or shake", name);
    mode = name;
}

static void readPorts(char *list) {
    for (char *each = strtok(list, ","); each && portCount < MAX_PORTS; each = strtok(NULL, ",")) ports[portCount++] = atoi(each);
}

static void readOption(const char *name, char *value) {
    if (!value) fail("an option lacks its value", name);
    else if (!strcmp(name, "--ports")) readPorts(value);
    else if (!strcmp(name, "--rate")) rate = atof(value);
    else if (!strcmp(name, "--window")) window = atoi(value);
    else if (!strcmp(name, "--seconds")) maxSeconds = atof(value);
    else if (!strcmp(name, "--msgs")) msgs = atol(value);
    else if (!strcmp(name, "--size")) size = atoi(value);
    else if (!strcmp(name, "--stream")) stream = value;
    else if (!strcmp(name, "--streams")) streams = atoi(value);
    else if (!strcmp(name, "--consumer")) consumer = value;
    else if (!strcmp(name, "--push")) pushers = atoi(value);
    else if (!strcmp(name, "--lag")) lag = atoi(value);
    else if (!strcmp(name, "--ids")) dedupe = atoi(value);
    else if (!strcmp(name, "--retry")) retry = atoi(value);
    else if (!strcmp(name, "--user")) user = value;
    else if (!strcmp(name, "--pass")) pass = value;
    else if (!strcmp(name, "--samples")) samplesFile = value;
    else fail("unknown option", name);
}

static void readOptions(int argc, char **argv) {
    readMode(argc > 1 ? argv[1] : "");
    size = 1024;
    msgs = kind == FLOOD ? 9000000000 : 40000000;
    for (int i = 2; i < argc; i += 2) readOption(argv[i], argv[i + 1]);
    if (!portCount || size < MIN_SIZE || streams < 1 || streams > MAX_STREAMS)
        fail("it needs --ports, a --size from 10, and from 1 to 10000 --streams", "");
    if (pushers < 0 || pushers > MAX_PUSHERS || (pushers && (consumer || retry))) fail("--push takes up to 16, without --consumer and --retry", "");
    if (rate) msgs = rate * (maxSeconds + 1) + 1;
    if (user) enableTls();
}
