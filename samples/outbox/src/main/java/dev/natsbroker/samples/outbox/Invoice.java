package dev.natsbroker.samples.outbox;

/** What billing tells the shop. */
public record Invoice(int id, int order) {}
