package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** How stored data is compressed. */
public enum StoreCompression implements WireName {
    /** Uncompressed. */
    NONE,
    /** Compressed. */
    S2;

    @Override
    public String rejectionOf(String json) {
        return "unknown compression algorithm";
    }
}
