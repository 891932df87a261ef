package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** Where messages are stored. */
public enum StorageType implements WireName {
    /** In files, which survive restarts. */
    FILE,
    /** In memory, lost when the server stops. */
    MEMORY
}
