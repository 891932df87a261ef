package dev.natsbroker.broker.events;

import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.json.WireName;
import org.jspecify.annotations.Nullable;

/**
 * A stream or consumer was created, updated or deleted.
 *
 * @param stream the stream
 * @param consumer the consumer, or null if it is about the stream
 * @param action the action
 */
public record AssetAction(
        String stream, @OmitEmpty @Nullable String consumer, Action action) implements Advisory {
    /** The kind of action. */
    public enum Action implements WireName {
        CREATE("CREATED"),
        MODIFY("UPDATED"),
        DELETE("DELETED");

        private final String token;

        Action(String token) {
            this.token = token;
        }
    }

    /** Creates the advisory for a stream. */
    public static AssetAction ofStream(String stream, Action action) {
        return new AssetAction(stream, null, action);
    }

    /** Creates the advisory for a consumer. */
    public static AssetAction ofConsumer(String stream, String consumer, Action action) {
        return new AssetAction(stream, consumer, action);
    }

    @Override
    public String subject() {
        return consumer == null
                ? PREFIX + "STREAM." + action.token + '.' + stream
                : PREFIX + "CONSUMER." + action.token + '.' + stream + '.' + consumer;
    }

    @Override
    public String type() {
        return TYPE_PREFIX + (consumer == null ? "stream_action" : "consumer_action");
    }
}
