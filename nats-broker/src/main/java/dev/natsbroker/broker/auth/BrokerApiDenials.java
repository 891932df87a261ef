package dev.natsbroker.broker.auth;

import java.util.List;
import java.util.stream.Stream;

/**
 * Extends a deny list to this server's additions to the JetStream API. A configuration or JWT that was written for nats-server does not know
 * {@code $BROKER.API}, so each denied subject below {@code $JS} is denied below {@code $BROKER} too. Silencing counts as an update.
 */
public final class BrokerApiDenials {
    private static final String JETSTREAM = "$JS.";
    private static final String BROKER = "$BROKER.";

    private BrokerApiDenials() {}

    /** The entries of {@code denied}, and those that they imply. */
    public static List<String> addedTo(List<String> denied) {
        Stream<String> implied = denied.stream()
                .map(String::strip)
                .filter(entry -> entry.startsWith(JETSTREAM))
                .map(entry -> BROKER + entry.substring(JETSTREAM.length()))
                .map(entry -> entry.replace(".STREAM.UPDATE.", ".STREAM.SILENCE.")
                        .replace(".CONSUMER.CREATE.", ".CONSUMER.SILENCE."));
        return Stream.concat(denied.stream(), implied).toList();
    }
}
