package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonType;
import java.util.Map;

/** Whether publish acknowledgements wait for the disk. */
public enum PersistMode implements WireName {
    /** Acknowledgements wait for the disk. */
    DEFAULT("default"),
    /** Acknowledgements do not wait for the disk. */
    ASYNC("async");

    static final JsonType<PersistMode> JSON = WireName.json(values(), WireName::unknownValue, Map.of("", "default"));

    private final String wireName;

    PersistMode(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }
}
