// The messages of a run: their contents, and what has become of each.
#pragma once
#include "link.h"

// In seconds since the start; 0: not yet.
typedef struct {
    double due, sent, answered, delivered;
} Sample;

static Sample *samples;
static long sent, answered, delivered;
static uint64_t origin;
static char *payload; // random, so that nothing can compress it. The number of a message replaces its first bytes.

static double elapsed(void) { return (now() - origin) / 1e9; }

// Pages that are never written take no memory.
static void *forEachMessage(size_t bytes) {
    void *array = calloc(kind == FLOOD ? 1 : msgs, bytes);
    if (!array) die("calloc");
    return array;
}

static void prepareMessages(void) {
    samples = forEachMessage(sizeof *samples);
    payload = malloc(size);
    for (int i = 0; i < size; i++) payload[i] = rand();
}

static void putPayload(Conn *c, long number) {
    print(c, "%0*ld ", MIN_SIZE - 1, number);
    put(c, payload + MIN_SIZE, size - MIN_SIZE);
    puts_(c, "\r\n");
}

// Ends the program unless the message is intact.
static long numberOf(const char *data, size_t length) {
    int intact = length == (size_t)size && !memcmp(data + MIN_SIZE, payload + MIN_SIZE, size - MIN_SIZE);
    long number = intact ? atol(data) : -1;
    if (number < 0 || number >= sent) fail("a message has arrived that was not sent", "");
    return number;
}

static void writeSamples(void) {
    FILE *file = fopen(samplesFile, "w");
    if (!file || fwrite(samples, sizeof *samples, sent, file) != (size_t)sent || fclose(file)) die(samplesFile);
}
