package dev.natsbroker.samples.outbox;

/** What the shop tells billing. */
public record Order(int id, String customer, int amount) {}
