package dev.natsbroker.broker.mqtt.session;

/** A server, by its name and by the id of its process. */
public record SessionOwner(String name, String id) {}
