package dev.natsbroker.samples.orderservice;

/** An order for one article. */
record Order(String id, String article) {}
