package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.protocol.CloseReason;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A closed connection, retained for monitoring.
 *
 * @param client its snapshot at the time it closed
 */
public record ClosedClient(ClientSnapshot client, CloseReason reason, Instant stop) {
    private static final int SUBSCRIPTION_BYTES = 150;

    /** The heap of the parts whose size the client has chosen. */
    long textBytes() {
        long bytes = lengthOf(client.name(), client.lang(), client.version(), client.user(), client.mqttClient());
        SignedUser signed = client.signed();
        bytes += signed == null ? 0 : lengthOf(signed.jwt());
        for (ClientSnapshot.SubscriptionSnapshot each : client.subscriptionList()) {
            bytes += SUBSCRIPTION_BYTES + lengthOf(each.subject(), each.queue(), each.sid());
        }
        return bytes;
    }

    private static long lengthOf(@Nullable String... texts) {
        long length = 0;
        for (String text : texts) {
            length += text == null ? 0 : text.length();
        }
        return length;
    }
}
