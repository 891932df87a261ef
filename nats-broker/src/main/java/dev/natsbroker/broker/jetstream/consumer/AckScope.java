package dev.natsbroker.broker.jetstream.consumer;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What ack and flow control subjects of version 2 have before the stream's name.
 *
 * @param tokens the domain (or {@code _}) and the account hash, joined by a dot
 * @param isInUse whether the server writes version 2, which a reload can change; called on any thread
 */
public record AckScope(String tokens, BooleanSupplier isInUse) {

    /** The tokens; null while the server writes version 1. */
    @Nullable
    String current() {
        return isInUse.getAsBoolean() ? tokens : null;
    }
}
