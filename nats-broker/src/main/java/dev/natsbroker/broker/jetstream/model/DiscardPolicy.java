package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.JsonType;

/** What a stream discards when it reaches a limit. */
public enum DiscardPolicy implements WireName {
    /** The oldest messages. */
    OLD("old"),
    /** The new message, which is rejected. */
    NEW("new");

    static final JsonType<DiscardPolicy> JSON = WireName.jsonInAnyCase(values());

    private final String wireName;

    DiscardPolicy(String wireName) {
        this.wireName = wireName;
    }

    @Override
    public String wireName() {
        return wireName;
    }
}
