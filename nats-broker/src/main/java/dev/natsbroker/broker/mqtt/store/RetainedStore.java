package dev.natsbroker.broker.mqtt.store;

import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.packet.PublishFlags;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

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

    /** Whether an entry has its flags in a header, as all have that are written today. */
    public static boolean hasFlags(MessageSnapshot entry) {
        return MqttHeaders.value(entry.headers(), FLAGS) != null;
    }

    /** The message in an entry; null if it marks a removal or is no retained message. */
    public static @Nullable Publication read(MessageSnapshot entry) {
        try {
            int flags = Integer.parseInt(Objects.requireNonNullElse(MqttHeaders.value(entry.headers(), FLAGS), ""), 16);
            return messageOf(entry, flags, entry.headers(), entry.payload());
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** The message with the topic of an entry; null if it marks a removal. */
    public static @Nullable Publication messageOf(MessageSnapshot entry, int flags, String headers, byte[] payload) {
        String subject = entry.storedSubject().substring(MqttStreams.RETAINED_PREFIX.length());
        return flags < 0 || payload.length == 0
                ? null
                : new Publication(subject, PublishFlags.qos(flags), headers, payload);
    }
}
