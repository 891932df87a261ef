package dev.natsbroker.samples.orders;

/** A customer's order, sent as JSON. */
record Order(String id, String product, int quantity) {}
