package dev.natsbroker.broker.jetstream.model;

import dev.natsbroker.broker.json.WireName;
import java.util.Locale;

/** What a stream discards when it reaches a limit. */
public enum DiscardPolicy implements WireName {
    /** The oldest messages. */
    OLD,
    /** The new message, which is rejected. */
    NEW;

    @Override
    public boolean isNamedBy(String text) {
        return text.toLowerCase(Locale.ROOT).equals(wireName());
    }
}
