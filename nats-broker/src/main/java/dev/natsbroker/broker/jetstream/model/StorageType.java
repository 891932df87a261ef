package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonType;

/** Where messages are stored. */
public enum StorageType implements WireName {
    /** In files, which survive restarts. */
    FILE("file"),
    /** In memory, lost when the server stops. */
    MEMORY("memory");

    static final JsonType<StorageType> JSON = WireName.json(values(), WireName::unknownValue);

    private final String wireName;

    StorageType(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }
}
