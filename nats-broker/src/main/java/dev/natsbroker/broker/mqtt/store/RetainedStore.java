package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** The retained messages of an account, in the format of nats-server. None is held in memory. Owned by an event loop. */
public final class RetainedStore {

    private static final String FLAGS = "Nmqtt-RFlags";

    private final MqttLoop loop;
    private final StoreClient store;
    private final OrderedWriter writer;
    private final SharedQuery<Long> lastSequence = new SharedQuery<>(this::readLastSequence);

    RetainedStore(MqttLoop loop, StoreClient store) {
        this.loop = loop;
        this.store = store;
        this.writer = new OrderedWriter(loop, store);
    }

    /** Retains the message if it has the flag or is a Sparkplug birth. An empty payload removes the topic's message. */
    public CompletableFuture<Void> retain(Publication message) {
        Publication certificate = Sparkplug.certificateOf(message);
        CompletableFuture<Void> retained = message.hasRetainFlag() ? put(message) : Stages.done();
        return certificate == null ? retained : CompletableFuture.allOf(retained, put(certificate));
    }

    private CompletableFuture<Void> put(Publication message) {
        boolean isRemoval = message.payload().length == 0;
        String flags = Integer.toHexString(PublishFlags.of(message.qos(), true, false) - PublishFlags.PLAIN);
        String headers = message.headers()
                + MqttHeaders.line(FLAGS, isRemoval ? '-' + flags : flags)
                + MessageStore.ttl(isRemoval ? 0 : message.secondsLeft(loop.nowMillis()));
        return writer.write(MqttStreams.RETAINED_PREFIX + message.subject(), headers, message.payload())
                .thenAccept(stored -> {});
    }

    /** The sequence of the newest retained message; 0 if there is none. */
    public CompletableFuture<Long> lastSequence() {
        return lastSequence.ask();
    }

    private CompletableFuture<Long> readLastSequence() {
        return store.call("STREAM.INFO." + MqttStreams.RETAINED, null)
                .thenApply(info -> info.at("/state/messages").asLong() == 0
                        ? 0
                        : info.at("/state/last_seq").asLong());
    }

    /** Reads some of the entries that match {@code subject}, after a sequence. */
    public CompletableFuture<StoreClient.StoredPage> page(String subject, long after) {
        return store.page(MqttStreams.RETAINED, MqttStreams.RETAINED_PREFIX + subject, after);
    }

    /** The message in an entry; null if it marks a removal or is no retained message. */
    public static @Nullable Publication read(MessageSnapshot entry) {
        String subject = entry.storedSubject().substring(MqttStreams.RETAINED_PREFIX.length());
        String flags = MqttHeaders.value(entry.headers(), FLAGS);
        try {
            if (flags != null) {
                return of(subject, Integer.parseInt(flags, 16), entry.headers(), entry.payload());
            }
            JsonNode json = GoJson.tree(entry.payload()); // older versions of nats-server
            return of(
                    subject,
                    json.path("flags").asInt(0),
                    "",
                    Base64.getDecoder().decode(json.path("msg").asString("")));
        } catch (IllegalArgumentException | JacksonException e) {
            return null;
        }
    }

    private static @Nullable Publication of(String subject, int flags, String headers, byte[] payload) {
        return flags < 0 || payload.length == 0
                ? null
                : new Publication(subject, PublishFlags.qos(flags), headers, payload);
    }
}
