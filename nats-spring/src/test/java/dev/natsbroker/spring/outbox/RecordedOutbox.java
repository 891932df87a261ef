package dev.natsbroker.spring.outbox;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.impl.Headers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The rows that {@link TableRecorder} leaves in the outbox. Released files hold them, so a later release may only add to them. */
record RecordedOutbox(OutboxFixture fixture) {
    /** Longer than its column, and not ASCII. */
    static final String LONG_KEY = "Köln \uD83D\uDE00".repeat(50);

    /** Of one key, and never attempted. */
    static final List<Published> WAITING = List.of(
            new Published(LONG_KEY, "out.waiting.text", "it's süß; -- \uD83D\uDE00".getBytes(UTF_8), new Headers()),
            new Published(LONG_KEY, "out.waiting.binary", everyByte(), new Headers().put("Nats-Msg-Id", "my own id")),
            new Published(
                    LONG_KEY,
                    "out.waiting.empty",
                    new byte[0],
                    new Headers()
                            .put("Many", "a:b", "it's", "a:b")
                            .put("Empty", "")
                            .put("lower-case", "x")));

    /** No stream took it, so it waits for another attempt. Its key is its subject. */
    static final Published POSTPONED = new Published(null, "late.first", "late".getBytes(UTF_8), new Headers());

    /** Too large for their stream; each has a row behind it. */
    static final List<Published> PARKED = List.of(tooLarge("ann"), tooLarge("bob"));

    static final List<Published> BEHIND_PARKED = List.of(small("ann"), small("bob"));

    private static final int SIZE_LIMIT = 200;

    record Published(@Nullable String key, String subject, byte[] payload, Headers headers) {}

    private static byte[] everyByte() {
        byte[] bytes = new byte[256];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        return bytes;
    }

    private static Published tooLarge(String key) {
        return new Published(key, "small." + key + ".large", everyByte(), new Headers().put("Customer", key));
    }

    private static Published small(String key) {
        return new Published(key, "small." + key + ".next", key.getBytes(UTF_8), new Headers());
    }

    void write() throws Exception {
        fixture.streams.addStream(OutboxFixture.stream("SMALL", "small.>")
                .maximumMessageSize(SIZE_LIMIT)
                .build());
        fixture.publisher.publish("out.sent", "leaves a gap in the ids");
        PARKED.forEach(this::publish);
        BEHIND_PARKED.forEach(this::publish);
        publish(POSTPONED);
        OutboxRelay relay = fixture.startRelay(OutboxFixture.NEVER);
        await().until(() -> count("attempts > 0") == PARKED.size() + 1 && count("subject = 'out.sent'") == 0);
        relay.stop();
        fixture.inTransaction(() -> WAITING.forEach(this::publish));
    }

    private int count(String condition) {
        return fixture.operator
                .queryForList("SELECT id FROM nats_outbox WHERE " + condition)
                .size();
    }

    private void publish(Published message) {
        if (message.key() == null) {
            fixture.publisher.publish(message.subject(), message.payload(), message.headers());
        } else {
            fixture.publisher.publishInOrder(message.key(), message.subject(), message.payload(), message.headers());
        }
    }
}
