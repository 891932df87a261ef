package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;

/** Whether publish acknowledgements wait for the disk. */
public enum PersistMode implements WireName {
    /** Acknowledgements wait for the disk. */
    DEFAULT,
    /** Acknowledgements do not wait for the disk. */
    ASYNC;

    @Override
    public boolean isNamedBy(String text) {
        return text.equals(wireName()) || (this == DEFAULT && text.isEmpty());
    }
}
