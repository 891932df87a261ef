package dev.natsbroker.spring.core;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who published a message. A listener method can take it as an argument.
 *
 * <p><strong>It is verified only on the subjects that the account lists in {@code verified_sender}.</strong> On other subjects, and on a server
 * without that option, a publisher can write the header itself, and a receiver cannot tell.
 *
 * @param account the publisher's account
 * @param user its user name or public key; null if it has none
 * @param tags the tags of its JWT
 * @since 0.3.0
 */
public record Sender(String account, @Nullable String user, List<String> tags) {
    /** Copies the tags. */
    public Sender {
        tags = List.copyOf(tags);
    }

    /**
     * Reads the header {@link NatsHeaders#REQUEST_INFO}.
     *
     * @return null if the message does not have it
     * @throws IllegalArgumentException if it is not as a server writes it
     */
    public static @Nullable Sender of(Message message) {
        Headers headers = message.getHeaders();
        List<String> values = headers == null ? null : headers.getIgnoreCase(NatsHeaders.REQUEST_INFO);
        if (values == null || values.isEmpty()) {
            return null;
        }
        try {
            JsonValue fields = JsonParser.parse(values.get(0));
            String account = JsonValueUtils.readString(fields, "acc");
            if (account == null || values.size() > 1) {
                throw malformed(null);
            }
            return new Sender(
                    account, JsonValueUtils.readString(fields, "user"), JsonValueUtils.readStringList(fields, "tags"));
        } catch (JsonParseException e) {
            throw malformed(e);
        }
    }

    /** Omits the value, which may contain a JWT. */
    private static IllegalArgumentException malformed(@Nullable Throwable cause) {
        return new IllegalArgumentException(
                "Header '" + NatsHeaders.REQUEST_INFO + "' must occur once, as a JSON object with 'acc'", cause);
    }
}
